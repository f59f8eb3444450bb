package io.pinfold.server.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoopGroup;
import io.netty.util.NettyRuntime;
import io.netty.util.concurrent.EventExecutor;
import io.pinfold.netty.EventLoops;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The event loops that read, write and encrypt the sockets of clients. With one or two processors the node loop does that; with more, it
 * only runs the engine. Thread-safe.
 */
final class ClientEventLoops implements AutoCloseable {
    private static final int MOST = 8;
    /** The node loop may still send to a socket that has just closed. */
    private static final int QUIET_MILLIS = 50;

    private final NodeLoop node;
    private final EventLoopGroup group;
    private final Map<EventExecutor, EventBatch> batches = new HashMap<>();

    /** Starts as many as this machine has processors for; Netty's property {@code io.netty.availableProcessors} may say another number. */
    ClientEventLoops(NodeLoop node) {
        int processors = NettyRuntime.availableProcessors();
        this.node = node;
        this.group = processors <= 2 ? node.group() : node.newClientLoops(Math.min(MOST, processors / 2));
        if (group != node.group()) {
            group.forEach(loop -> batches.put(loop, new EventBatch(loop, node.loop())));
        }
    }

    /** Netty would start each thread with its first socket, when the process may not get another thread. */
    void start() {
        group.forEach(loop -> loop.execute(() -> {}));
    }

    EventLoopGroup group() {
        return group;
    }

    /** {@return what to add to the pipeline of a socket, so that the client's handler gets its events on the node loop} */
    ChannelHandler onNodeLoop(ClientHandler client, Channel socket) {
        EventBatch batch = batches.get(socket.eventLoop());
        return batch == null ? client : new ClientEventForwarder(client, batch);
    }

    /** Ends them soon, with the sockets that are still open. */
    void stop() {
        if (group != node.group()) {
            group.shutdownGracefully(QUIET_MILLIS, 5_000, TimeUnit.MILLISECONDS);
        }
    }

    /** As {@link #stop}, and waits for that. */
    @Override
    public void close() {
        stop();
        if (group != node.group()) {
            EventLoops.awaitTermination(group);
        }
    }
}
