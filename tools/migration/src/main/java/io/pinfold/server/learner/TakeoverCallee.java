package io.pinfold.server.learner;

import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.move.TakeoverNetwork;
import java.io.IOException;
import java.util.HexFormat;

/** Has this server do what another one asks that coordinates a takeover. Confined to one thread. */
public final class TakeoverCallee implements TakeoverNetwork.Callee {
    private final LocalParticipant server;
    private final String members;
    private final Runnable onBegun;
    private boolean isPrepared;
    private boolean hasBegun;

    /**
     * Answers one caller.
     *
     * @param onBegun called when the caller knows that this server began
     */
    public TakeoverCallee(LocalParticipant server, Runnable onBegun) {
        this.server = server;
        this.members = server.future().membersText();
        this.onBegun = onBegun;
    }

    @Override
    public String answer(String line) {
        try {
            int end = line.indexOf(' ');
            return RemoteParticipant.OK
                    + answer(end < 0 ? line : line.substring(0, end), end < 0 ? "" : line.substring(end + 1));
        } catch (IOException | RuntimeException e) {
            return RemoteParticipant.REFUSED + e.getMessage();
        }
    }

    private String answer(String step, String rest) throws IOException {
        String[] parts = rest.split(" ", 2);
        switch (step) {
            case RemoteParticipant.GREET -> {
                if (!rest.equals(members)) {
                    throw new IOException("its server.N lines are " + members + ", and not " + rest);
                }
                return server.mayHaveBegun() ? RemoteParticipant.BEGIN : "";
            }
            case RemoteParticipant.PREPARE -> {
                long incarnation = server.prepare();
                isPrepared = true;
                return Long.toHexString(incarnation);
            }
            case RemoteParticipant.HOLD -> {
                checkPrepared();
                server.hold(HexFormat.fromHexDigitsToLong(parts[0]), Long.parseLong(parts[1]));
                return "";
            }
            case RemoteParticipant.STOP -> {
                checkPrepared();
                TakeoverParticipant.Position at = server.stop(Long.parseLong(rest));
                return Long.toHexString(at.zxid()) + " " + Long.toHexString(at.digest());
            }
            case RemoteParticipant.BEGIN -> {
                server.begin(HexFormat.fromHexDigitsToLong(parts[0]), TakeoverFile.Founding.parse(parts[1]));
                hasBegun = true;
                return "";
            }
            case RemoteParticipant.RELEASE -> {
                if (isPrepared) {
                    isPrepared = false;
                    server.release();
                }
                return "";
            }
            default -> throw new IOException("this version does not know the step " + step);
        }
    }

    private void checkPrepared() throws IOException {
        if (!isPrepared) {
            throw new IOException("it was not prepared");
        }
    }

    /** The caller may have died after it began, so this server must not simply go on as before. */
    @Override
    public void close() {
        if (hasBegun) {
            onBegun.run();
        } else if (isPrepared) {
            server.releaseWhenOldServersRun();
        }
    }
}
