package io.pinfold.client.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Opens a TCP connection to one address. While no attempt is answered, another one begins each second, because the address may belong to a
 * load balancer that has chosen a dead server. Earlier attempts continue, because the link may just be slow.
 *
 * <p>The first attempt that is answered wins, and only its channel gets the connection's handlers. The others are closed, so they cost no
 * TLS handshake and cannot disturb the winner. Confined to the loop.
 */
final class StaggeredConnect {
    /** The session gives a server up after 5 s, so it would not wait for a further attempt. */
    static final int MAX_ATTEMPTS = 5;

    private final ScheduledExecutorService loop;
    private final Function<ChannelHandler, ChannelFuture> connect;
    private final Function<Channel, List<ChannelHandler>> handlers;
    private final Consumer<Throwable> onSetupFailure;

    /** The channels of the attempts, which {@link #cancel} closes. */
    private final List<Channel> channels = new ArrayList<>();

    private @Nullable Future<?> timer;
    private boolean isOver;

    /**
     * Creates the object, which does nothing before {@link #start}.
     *
     * @param connect begins one attempt, whose channel has the given handler
     * @param handlers returns the pipeline of the winner
     * @param onSetupFailure gets the exception if that pipeline cannot be set up
     */
    StaggeredConnect(
            ScheduledExecutorService loop,
            Function<ChannelHandler, ChannelFuture> connect,
            Function<Channel, List<ChannelHandler>> handlers,
            Consumer<Throwable> onSetupFailure) {
        this.loop = loop;
        this.connect = connect;
        this.handlers = handlers;
        this.onSetupFailure = onSetupFailure;
    }

    /**
     * {@return the future of the first attempt} If it fails before {@link #isOver}, the address has failed.
     * The failures of later attempts are ignored, because the first one may still succeed.
     */
    ChannelFuture start(int maxAttempts) {
        if (maxAttempts > 1) {
            Runnable next = () -> {
                var _ = start(maxAttempts - 1);
            };
            timer = loop.schedule(next, SystemEnvironment.NEXT_ADDRESS_MILLIS, TimeUnit.MILLISECONDS);
        }
        ChannelFuture attempt = connect.apply(new Arbiter());
        channels.add(attempt.channel());
        return attempt;
    }

    /** {@return whether an attempt has won, or all were cancelled} */
    boolean isOver() {
        return isOver;
    }

    /** Closes all attempts except the winner, and begins no further one. */
    void cancel() {
        isOver = true;
        if (timer != null) {
            timer.cancel(false);
        }
        for (Channel channel : channels) {
            if (channel.isRegistered()) { // without a free file descriptor, Netty returns a placeholder
                var _ = channel.close();
            }
        }
        channels.clear();
    }

    /** The only handler of an attempt until it is answered. Like {@link NettyConnection}, it avoids Netty's adapter, which slows a new JVM down. */
    private final class Arbiter implements ChannelInboundHandler {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (isOver) {
                var _ = context.close();
                return;
            }
            channels.remove(context.channel());
            cancel();
            List<ChannelHandler> pipeline = handlers.apply(context.channel());
            // The TLS handler begins its handshake when it is added, so the handlers that report a failure come first.
            for (int i = pipeline.size() - 1; i >= 0; i--) {
                context.pipeline().addAfter(context.name(), null, pipeline.get(i));
            }
            context.fireChannelActive();
            context.pipeline().remove(this);
        }

        @Override
        @SuppressWarnings("deprecation") // only the method of the same name in ChannelHandler is deprecated
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            onSetupFailure.accept(cause);
            var _ = context.close();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {}

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {}

        @Override
        public void channelInactive(ChannelHandlerContext context) {}

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {}

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {}

        @Override
        public void channelRegistered(ChannelHandlerContext context) {}

        @Override
        public void channelUnregistered(ChannelHandlerContext context) {}

        @Override
        public void handlerAdded(ChannelHandlerContext context) {}

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {}
    }
}
