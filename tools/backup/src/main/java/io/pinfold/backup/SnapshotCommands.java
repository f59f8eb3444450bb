package io.pinfold.backup;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.ReferenceCountUtil;
import io.pinfold.server.admin.SnapshotProvider;
import io.pinfold.server.threads.ThreadShortage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Gives each server in this process Apache ZooKeeper's HTTP commands {@code snapshot} and {@code restore}. Stateless. */
public final class SnapshotCommands implements SnapshotProvider {
    /** For {@link java.util.ServiceLoader}. */
    public SnapshotCommands() {}

    @Override
    public Transfers open(Host host) {
        return new OfMember(host);
    }

    /** Runs one command at a time, on a thread of its own. */
    private static final class OfMember implements Transfers {
        private final Host host;
        private final AtomicReference<@Nullable Thread> running = new AtomicReference<>();

        OfMember(Host host) {
            this.host = host;
        }

        @Override
        public ChannelHandler newHandler() {
            return new Handler();
        }

        @Override
        public void close() {
            Thread thread = running.get();
            if (thread != null) {
                thread.interrupt();
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private void start(HttpExchange exchange, SnapshotRequest request) throws CommandFailure {
            Thread thread = new Thread(
                    () -> request.run(exchange, () -> running.compareAndSet(Thread.currentThread(), null)),
                    "pinfold-snapshot-command");
            if (!running.compareAndSet(null, thread)) {
                throw new CommandFailure(
                        HttpResponseStatus.TOO_MANY_REQUESTS, "another snapshot or restore is running at this member");
            }
            thread.setDaemon(true);
            if (!ThreadShortage.tryStart(thread::start)) {
                running.set(null);
                throw new CommandFailure(
                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                        "the server cannot start another thread; try again later");
            }
        }

        /** Takes a connection over with its first request for one of the commands. Confined to the thread of the port. */
        private final class Handler extends ChannelInboundHandlerAdapter {
            private @Nullable HttpExchange exchange;

            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (exchange == null
                        && message instanceof HttpRequest head
                        && head.decoderResult().isSuccess()) {
                    String command = SnapshotRequest.commandOf(head);
                    if (command != null) {
                        begin(context, head, command);
                    }
                }
                if (exchange == null) {
                    context.fireChannelRead(message);
                    return;
                }
                if (message instanceof HttpContent content) {
                    exchange.received(content);
                }
                ReferenceCountUtil.release(message);
            }

            private void begin(ChannelHandlerContext context, HttpRequest head, String command) {
                HttpExchange begun = new HttpExchange(context, head, command);
                exchange = begun;
                try {
                    start(begun, new SnapshotRequest(host, context, head, command));
                } catch (CommandFailure e) {
                    begun.fail(e.status(), String.valueOf(e.getMessage()));
                }
            }

            /** The handlers behind this one would ask for more, although the command has not taken what has come. */
            @Override
            public void channelReadComplete(ChannelHandlerContext context) {
                if (exchange == null) {
                    context.fireChannelReadComplete();
                }
            }

            @Override
            public void channelInactive(ChannelHandlerContext context) {
                if (exchange != null) {
                    exchange.disconnected();
                }
                context.fireChannelInactive();
            }
        }
    }
}
