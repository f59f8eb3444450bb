package io.pinfold.client;

import io.pinfold.WatchEvent;
import io.pinfold.WatchMode;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.Flow;

/** Creates the publishers of a client's events and session states. Stateless but for the client; thread-safe. */
record ClientPublishers(ClientCore core, Chroot chroot) {

    Flow.Publisher<SessionChange> sessionStates() {
        return subscriber -> {
            CallbackExecutor callbacks =
                    new SerialCallbackExecutor(core.runtime().callbackExecutor());
            BufferedSubscription<SessionChange> stream =
                    new BufferedSubscription<>(callbacks, subscriber, Queue::remove);
            // On the loop the state cannot change between reading it and adding the listener.
            stream.begin(() -> core.submit(() -> {
                Subscription listening = core.addSessionListener(
                        (session, state) -> offer(stream, session, state), CallbackExecutor.DIRECT);
                callbacks.execute(() -> stream.closes(listening::close));
                Session present = core.currentSession();
                offer(stream, present, present.state());
            }));
        };
    }

    private void offer(BufferedSubscription<SessionChange> stream, Session session, SessionState state) {
        Instant now = Instant.ofEpochMilli(core.environment().wallMillis());
        stream.offer(new SessionChange(session, state, now.minus(session.stateAge())));
        if (state == SessionState.CLOSED) {
            stream.complete();
        }
    }

    Flow.Publisher<WatchEvent> changes(String path, WatchMode mode) {
        WatchEvent again = new WatchEvent(WatchEvent.Type.RESYNC, path, -1);
        return subscriber -> {
            CallbackExecutor callbacks =
                    new SerialCallbackExecutor(core.runtime().callbackExecutor());
            BufferedSubscription<WatchEvent> stream = new BufferedSubscription<>(callbacks, subscriber, queue -> {
                queue.clear();
                queue.add(again);
            });
            stream.begin(() -> open(stream, callbacks, path, mode));
        };
    }

    private void open(
            BufferedSubscription<WatchEvent> stream, CallbackExecutor callbacks, String path, WatchMode mode) {
        Subscription listening = core.addSessionListener(
                (session, state) -> {
                    if (state == SessionState.CLOSED) {
                        stream.complete();
                    }
                },
                callbacks);
        stream.closes(listening::close);
        new AsyncCalls(core, chroot, callbacks, callbacks)
                .watch(path, mode, stream::offer)
                .whenComplete((watch, failure) -> callbacks.execute(() -> {
                    if (failure != null) {
                        stream.fail(failure);
                    } else {
                        stream.closes(() -> {
                            listening.close();
                            watch.close();
                        });
                    }
                }));
    }
}
