package io.pinfold.client;

import io.pinfold.internal.jfr.FlightRecording;
import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;
import jdk.jfr.Timespan;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the JVM's flight recorder; {@link PendingCall} reports calls, because it measures their time. Immutable;
 * each event is confined to its creator until it is committed.
 */
record FlightRecorderObserver(String client) implements ClientObserver {

    @Override
    public void delivered(Delivery delivery) {
        WatchedEvent event = new WatchedEvent();
        if (event.shouldCommit()) {
            event.type = delivery.event().type().name();
            event.path = delivery.event().path();
            event.waited = delivery.waited().toNanos();
            event.took = delivery.took().toNanos();
            event.commit();
        }
    }

    @Override
    public void sessionChanged(Session session, SessionState state) {
        SessionEvent event = new SessionEvent();
        if (event.shouldCommit()) {
            event.client = client;
            event.session = session.toString();
            event.state = state.name();
            event.commit();
        }
    }

    @Override
    public void waited(Waiting waiting) {
        LeaseWaitEvent event = new LeaseWaitEvent();
        if (event.shouldCommit()) {
            event.path = waiting.directory();
            event.took = waiting.took().toNanos();
            event.granted = waiting.granted();
            event.commit();
        }
    }

    @Override
    public void leaseBegan(String path, long fencingToken) {
        LeaseBeginEvent event = new LeaseBeginEvent();
        if (event.shouldCommit()) {
            event.path = path;
            event.fencingToken = fencingToken;
            event.commit();
        }
    }

    @Override
    public void leaseEnded(Hold hold) {
        LeaseHoldEvent event = new LeaseHoldEvent();
        if (event.shouldCommit()) {
            event.path = hold.path();
            event.fencingToken = hold.fencingToken();
            event.took = hold.took().toNanos();
            event.end = hold.end().name();
            event.commit();
        }
    }

    /** {@return an event with its start time, or null if no recording is active} */
    static @Nullable CallEvent beginCall() {
        if (!FlightRecording.isActive()) {
            return null;
        }
        CallEvent event = new CallEvent();
        if (!event.isEnabled()) {
            return null;
        }
        event.begin();
        return event;
    }

    /** A request and its answer. Fast requests are omitted unless a recording includes them. */
    @Name("io.pinfold.Call")
    @Label("Call")
    @Category("Pinfold")
    @Description("A request to the ensemble, with all its attempts")
    @StackTrace(false)
    @Threshold("10 ms")
    static final class CallEvent extends Event {
        @Label("Kind")
        String kind = "";

        @Label("Path")
        String path = "";

        @Label("Retries")
        int retries;

        @Label("Failure")
        @Nullable
        String failure;
    }

    /** An event of a watch, delivered to a watcher. */
    @Name("io.pinfold.Watch")
    @Label("Watch")
    @Category("Pinfold")
    @Description("A watcher was notified of a change")
    @StackTrace(false)
    static final class WatchedEvent extends Event {
        @Label("Type")
        String type = "";

        @Label("Path")
        String path = "";

        @Label("Waited")
        @Description("From the arrival of the event until the watcher was called")
        @Timespan
        long waited;

        @Label("Took")
        @Description("How long the watcher was busy")
        @Timespan
        long took;
    }

    /** A change of a session's state. */
    @Name("io.pinfold.Session")
    @Label("Session")
    @Category("Pinfold")
    @Description("The state of a session changed")
    @StackTrace(false)
    static final class SessionEvent extends Event {
        @Label("Client")
        String client = "";

        @Label("Session")
        String session = "";

        @Label("State")
        String state = "";
    }

    /** The end of a wait for a lease. */
    @Name("io.pinfold.LeaseWait")
    @Label("Lease Wait")
    @Category("Pinfold")
    @Description("The wait for a lock, an election or another lease ended")
    @StackTrace(false)
    static final class LeaseWaitEvent extends Event {
        @Label("Path")
        String path = "";

        @Label("Took")
        @Timespan
        long took;

        @Label("Granted")
        boolean granted;
    }

    /** A lease began. */
    @Name("io.pinfold.LeaseBegin")
    @Label("Lease Begin")
    @Category("Pinfold")
    @Description("A lease began")
    @StackTrace(false)
    static final class LeaseBeginEvent extends Event {
        @Label("Path")
        String path = "";

        @Label("Fencing Token")
        long fencingToken;
    }

    /** A lease ended. */
    @Name("io.pinfold.LeaseHold")
    @Label("Lease Hold")
    @Category("Pinfold")
    @Description("A lease ended")
    @StackTrace(false)
    static final class LeaseHoldEvent extends Event {
        @Label("Path")
        String path = "";

        @Label("Fencing Token")
        long fencingToken;

        @Label("Took")
        @Timespan
        long took;

        @Label("End")
        String end = "";
    }
}
