package io.pinfold.backup;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.stream.ChunkedNioFile;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.net.LocalEnvironment;
import io.pinfold.server.admin.Operator;
import io.pinfold.server.admin.SnapshotProvider;
import io.pinfold.server.engine.AuditLine;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A request of the super user for the HTTP command {@code snapshot} or {@code restore}. Immutable. */
final class SnapshotRequest {
    private static final String SNAPSHOT = "snapshot";
    private static final String RESTORE = "restore";
    private static final Map<String, String> BY_PATH = Map.of(
            "/commands/snapshot",
            SNAPSHOT,
            "/commands/snap",
            SNAPSHOT,
            "/commands/restore",
            RESTORE,
            "/commands/rest",
            RESTORE);
    private static final int PIECE_BYTES = 64 << 10;
    private static final Duration FOR_A_LEADER = Duration.ofSeconds(10);

    /** The response to a command that has done its work. */
    private interface Answer {
        void send();
    }

    private final SnapshotProvider.Host host;
    private final String command;
    private final Operator operator;
    private final boolean isStreamed;
    private final ExistingPolicy policy;

    /** {@return the command that a request asks for; null if it is none of the two} */
    static @Nullable String commandOf(HttpRequest head) {
        return BY_PATH.get(new QueryStringDecoder(head.uri()).rawPath());
    }

    /** Refuses what is not allowed before any of the body is read. */
    SnapshotRequest(SnapshotProvider.Host host, ChannelHandlerContext context, HttpRequest head, String command)
            throws CommandFailure {
        this.host = host;
        this.command = command;
        this.operator = new Operator(context, head);
        if (host.disabled().contains(command)) {
            throw new CommandFailure(HttpResponseStatus.SERVICE_UNAVAILABLE, "admin." + command + ".enabled is false");
        }
        if (!operator.isPrivate()) {
            throw new CommandFailure(
                    HttpResponseStatus.FORBIDDEN,
                    "without TLS, this command serves only its own machine; set admin.forceHttps, or use an SSH tunnel");
        }
        // A browser shows its certificate for the forms of any page, but these cannot set the header.
        if (!head.headers().contains(HttpHeaderNames.AUTHORIZATION) || !operator.isSuperUser(host.login())) {
            throw new CommandFailure(
                    HttpResponseStatus.UNAUTHORIZED,
                    "only the super user may run this command; send the header Authorization: digest super:PASSWORD, or"
                            + " Authorization: x509 with its certificate");
        }
        HttpMethod method = command.equals(SNAPSHOT) ? HttpMethod.GET : HttpMethod.POST;
        if (!head.method().equals(method)) {
            throw new CommandFailure(HttpResponseStatus.METHOD_NOT_ALLOWED, "only " + method + " is allowed");
        }
        this.isStreamed = option(head, "streaming", "true", "false").equals("true");
        this.policy = switch (option(head, "existing", "refuse", "keep", "replace")) {
            case "keep" -> ExistingPolicy.KEEP;
            case "replace" -> ExistingPolicy.REPLACE;
            default -> ExistingPolicy.REFUSE;
        };
    }

    /** {@return the value of a parameter of the query; the first of the known ones if it is missing} */
    private static String option(HttpRequest head, String name, String... known) throws CommandFailure {
        String value;
        try {
            value = new QueryStringDecoder(head.uri())
                    .parameters()
                    .getOrDefault(name, List.of(known))
                    .get(0);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(HttpResponseStatus.BAD_REQUEST, "the query is malformed");
        }
        if (!List.of(known).contains(value)) {
            throw new CommandFailure(
                    HttpResponseStatus.BAD_REQUEST, name + " must be one of " + String.join(", ", known));
        }
        return value;
    }

    /**
     * Carries the command out, and answers. Blocks.
     *
     * @param onDone runs before the response, so that a script can send its next command at once
     */
    void run(HttpExchange exchange, Runnable onDone) {
        Answer answer = () ->
                exchange.fail(HttpResponseStatus.INTERNAL_SERVER_ERROR, "the command failed; see the server's output");
        AuditLine.Result result = AuditLine.Result.FAILURE;
        try (Scratch scratch = new Scratch()) {
            answer = work(exchange, scratch.directory());
            result = AuditLine.Result.SUCCESS;
        } catch (CommandFailure e) {
            answer = () -> exchange.fail(e.status(), String.valueOf(e.getMessage()));
        } catch (IOException | PinfoldException e) {
            String rest = command.equals(RESTORE)
                    ? "; the restore is not complete, so remove the cause, and send it again"
                    : "";
            answer = () -> exchange.fail(HttpResponseStatus.INTERNAL_SERVER_ERROR, e.getMessage() + rest);
        } catch (InterruptedException e) {
            answer = () -> exchange.fail(HttpResponseStatus.SERVICE_UNAVAILABLE, "the server stops");
        } finally {
            host.people().audit(AuditLine.Kind.SECURITY, operator.did(command), result);
            onDone.run();
            answer.send();
        }
    }

    private Answer work(HttpExchange exchange, Path scratch) throws IOException, InterruptedException {
        Path file = scratch.resolve(SNAPSHOT);
        if (command.equals(RESTORE)) {
            exchange.receive(file, Runtime.getRuntime().maxMemory() / 2);
        }
        long zxid;
        try (PinfoldClient client = connect()) {
            LocalMember member = new LocalMember(host);
            if (command.equals(RESTORE)) {
                long restored = new SnapshotImport(member, client, policy, scratch).run(file);
                return () -> exchange.succeed(restored, Map.of());
            }
            SnapshotExport export = new SnapshotExport(member, client, scratch);
            zxid = isStreamed ? export.write(file) : export.store();
        }
        String last = "0x" + Long.toHexString(zxid);
        if (!isStreamed) {
            return () -> exchange.succeed(null, Map.of("last_zxid", last));
        }
        ChunkedNioFile content = new ChunkedNioFile(FileChannel.open(file), PIECE_BYTES); // readable after its deletion
        return () ->
                exchange.send(content, Map.of("last_zxid", last, "snapshot_size", Long.toString(content.length())));
    }

    private PinfoldClient connect() throws CommandFailure {
        PinfoldClient client;
        try {
            client = PinfoldClient.builder("this-member:1")
                    .name(command)
                    .maxRequestBytes(host.maxRequestBytes())
                    .maxReplyBytes(Integer.MAX_VALUE) // the member has no longer values than it can hold
                    .build(new LocalEnvironment(operator.connector(host.people())));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(HttpResponseStatus.FORBIDDEN, Objects.toString(e.getMessage()));
        }
        try {
            client.awaitConnected(FOR_A_LEADER);
            return client;
        } catch (PinfoldException e) {
            client.close();
            throw new CommandFailure(
                    HttpResponseStatus.SERVICE_UNAVAILABLE, "this member is not serving clients; /readyz says why");
        }
    }
}
