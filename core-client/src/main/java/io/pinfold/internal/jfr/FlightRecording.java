package io.pinfold.internal.jfr;

import jdk.jfr.FlightRecorder;

/** Decides whether events for the flight recorder may be created. Callers must ask before they use any event class. */
public final class FlightRecording {
    private static final boolean AVAILABLE =
            ModuleLayer.boot().findModule("jdk.jfr").isPresent();

    private FlightRecording() {}

    /** {@return whether the recorder exists and was ever started} Otherwise the first event would start it, which takes 100 ms. */
    public static boolean isActive() {
        return AVAILABLE && FlightRecorder.isInitialized();
    }
}
