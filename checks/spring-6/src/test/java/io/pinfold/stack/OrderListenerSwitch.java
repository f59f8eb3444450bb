package io.pinfold.stack;

import io.pinfold.spring.LeaderOnly;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.Lifecycle;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.listener.MessageListenerContainer;

/** The manual's example: only the leader runs the container of the listener with the ID {@code orders}. */
@LeaderOnly
record OrderListenerSwitch(JmsListenerEndpointRegistry listeners) implements Lifecycle {
    @Override
    public void start() {
        container().start();
    }

    @Override
    public void stop() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        container().stop(() -> stopped.complete(null));
        stopped.join(); // the next leader starts only after the last message has been handled
    }

    @Override
    public boolean isRunning() {
        return container().isRunning();
    }

    private MessageListenerContainer container() {
        return listeners.getListenerContainer("orders");
    }
}
