package io.pinfold.server.ports;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Hands out ports for servers that start later, or restart on the same port. Thread-safe: guarded by a lock.
 *
 * <p>A port looks free while its server is down, so three rules keep others away from it. The range is below the ephemeral
 * ports of outgoing connections. Ports are handed out in turn, so the threads of a process get different ones. And a process
 * claims a block of ports by binding the block's first port, without listening there, so other processes skip that block.
 */
public final class LoopbackPorts {
    /** Not a round number, so that no claim takes a port that a program is likely to have fixed. */
    private static final int FIRST = 12_137;

    private static final int BLOCK_SIZE = 250;
    private static final int BLOCKS = 80;
    private static final int PORTS = BLOCKS * BLOCK_SIZE;
    /** The current block, and the one before it, whose servers may still be in use. */
    private static final int KEPT_CLAIMS = 2;

    private static final LoopbackPorts OF_PROCESS =
            new LoopbackPorts(ThreadLocalRandom.current().nextInt(BLOCKS));

    private final ReentrantLock guard = new ReentrantLock();
    private final Deque<Socket> claims = new ArrayDeque<>();
    /** The offset of the next port in the range. */
    private int next;

    LoopbackPorts(int firstBlock) {
        next = firstBlock * BLOCK_SIZE;
    }

    /**
     * {@return a port on the loopback interface that is free now}
     *
     * @throws IOException if every port of the range is in use
     */
    public static int pick() throws IOException {
        return OF_PROCESS.next();
    }

    int next() throws IOException {
        guard.lock();
        try {
            return nextFree();
        } finally {
            guard.unlock();
        }
    }

    private int nextFree() throws IOException {
        for (int tries = 0; tries < PORTS; tries++) {
            if (next % BLOCK_SIZE == 0) {
                enterBlock();
            }
            int port = FIRST + next;
            next = (next + 1) % PORTS;
            if (isFree(port)) {
                return port;
            }
        }
        throw new IOException("No free ports between " + FIRST + " and " + (FIRST + PORTS));
    }

    /** Moves to the next block that can be claimed. If there is none, it shares a block with another process. */
    private void enterBlock() throws IOException {
        if (claims.size() == KEPT_CLAIMS) {
            claims.remove().close();
        }
        for (int tries = 0; tries < BLOCKS && !claim(FIRST + next); tries++) {
            next = (next + BLOCK_SIZE) % PORTS;
        }
        next++;
    }

    private boolean claim(int port) throws IOException {
        Socket claim = new Socket();
        try {
            claim.bind(address(port));
        } catch (IOException inUse) {
            claim.close();
            return false;
        }
        claims.add(claim);
        return true;
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(address(port));
            return true;
        } catch (IOException inUse) {
            return false; // the caller tries the next port, and throws if none is left
        }
    }

    private static InetSocketAddress address(int port) throws IOException {
        return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
    }
}
