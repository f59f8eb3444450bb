package io.pinfold.client;

import io.pinfold.internal.jfr.FlightRecording;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Notifies the JVM's flight recorder and the user's observers, and logs the observers' exceptions. Thread-safe. */
final class ObserverNotifier implements ClientObserver {
    private final ClientObserver recorder;
    private final List<ClientObserver> observers;
    /** The number of leases for each path, which can be the same in several namespaces. */
    private final Map<String, Integer> leases = new ConcurrentHashMap<>();
    /** Completes when the client holds no leases; created by the first request for it. */
    private volatile @Nullable CompletableFuture<Void> withoutLeases;

    ObserverNotifier(String client, List<ClientObserver> observers) {
        this.recorder = new FlightRecorderObserver(client);
        this.observers = observers;
    }

    /** {@return a live view of the znodes of the client's leases} */
    Set<String> leases() {
        return Collections.unmodifiableSet(leases.keySet());
    }

    /** {@return completes as soon as the client holds no lease} */
    CompletableFuture<Void> withoutLeases() {
        CompletableFuture<Void> none = new CompletableFuture<>();
        withoutLeases = none;
        if (leases.isEmpty()) {
            none.complete(null);
        }
        return none;
    }

    /** {@return whether there are observers besides the flight recorder} */
    boolean isObserved() {
        return !observers.isEmpty();
    }

    @Override
    public void called(Call call) {
        notifyObservers(observer -> observer.called(call));
    }

    @Override
    public void delivered(Delivery delivery) {
        notifyObservers(observer -> observer.delivered(delivery));
    }

    @Override
    public void watchesChanged(int count) {
        notifyObservers(observer -> observer.watchesChanged(count));
    }

    @Override
    public void sessionChanged(Session session, SessionState state) {
        notifyObservers(observer -> observer.sessionChanged(session, state));
    }

    @Override
    public void clientClosed() {
        notifyObservers(ClientObserver::clientClosed);
    }

    @Override
    public void waited(Waiting waiting) {
        notifyObservers(observer -> observer.waited(waiting));
    }

    @Override
    public void leaseBegan(String path, long fencingToken) {
        leases.merge(path, 1, Integer::sum);
        notifyObservers(observer -> observer.leaseBegan(path, fencingToken));
    }

    @Override
    public void leaseEnded(Hold hold) {
        leases.computeIfPresent(hold.path(), (path, count) -> count == 1 ? null : count - 1);
        CompletableFuture<Void> none = leases.isEmpty() ? withoutLeases : null;
        if (none != null) {
            none.complete(null);
        }
        notifyObservers(observer -> observer.leaseEnded(hold));
    }

    @Override
    public void deadLettered(String queue, String item) {
        notifyObservers(observer -> observer.deadLettered(queue, item));
    }

    private void notifyObservers(Consumer<ClientObserver> notification) {
        if (FlightRecording.isActive()) {
            notification.accept(recorder);
        }
        for (ClientObserver observer : observers) {
            UserCode.run(() -> notification.accept(observer));
        }
    }
}
