package io.pinfold.netty;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import java.util.concurrent.ThreadFactory;

/** Creates Netty event loops, with Netty 4.1 and 4.2. */
public final class EventLoops {
    private EventLoops() {}

    /** {@return a group with one event loop, which runs on a thread of the given factory} */
    @SuppressWarnings("deprecation") // Netty 4.1, which many applications have, lacks the replacement
    public static EventLoopGroup newLoop(ThreadFactory thread) {
        return new NioEventLoopGroup(1, thread);
    }

    /** Waits until all loops of a group have ended. The future of the group itself never completes if Netty cannot start a thread. */
    public static void awaitTermination(EventLoopGroup group) {
        group.forEach(loop -> loop.terminationFuture().awaitUninterruptibly());
    }
}
