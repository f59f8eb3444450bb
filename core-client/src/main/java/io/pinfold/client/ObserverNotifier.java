package io.pinfold.client;

import io.pinfold.internal.jfr.FlightRecording;
import io.pinfold.internal.shutdown.Shutdown;
import java.util.List;
import java.util.function.Consumer;

/** Notifies the JVM's flight recorder and the user's observers, and logs the observers' exceptions. Thread-safe. */
final class ObserverNotifier implements ClientObserver {
    private final ClientObserver recorder;
    private final List<ClientObserver> observers;
    private final Shutdown shutdown;

    ObserverNotifier(String client, List<ClientObserver> observers, Shutdown shutdown) {
        this.recorder = new FlightRecorderObserver(client);
        this.observers = observers;
        this.shutdown = shutdown;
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
        shutdown.leaseBegan(path);
        notifyObservers(observer -> observer.leaseBegan(path, fencingToken));
    }

    @Override
    public void leaseEnded(Hold hold) {
        shutdown.leaseEnded(hold.path());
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
