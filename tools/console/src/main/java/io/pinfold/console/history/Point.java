package io.pinfold.console.history;

import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalDouble;

/** The measures at one time, each from any number of readings. A measure without a reading is unknown, not zero. Not thread-safe. */
public final class Point {
    private record Value(float number, int readings) {}

    private static final Measure[] MEASURES = Measure.values();
    static final int BYTES_PER_MEASURE = Float.BYTES + Integer.BYTES;

    private final Map<Measure, Value> values = new EnumMap<>(Measure.class);

    /** Makes a point at which nothing is known. */
    public Point() {}

    /** {@return the value of a measure; empty if it is unknown} */
    public OptionalDouble get(Measure measure) {
        Value value = values.get(measure);
        return value == null ? OptionalDouble.empty() : OptionalDouble.of(value.number);
    }

    /** Adds a reading. {@return this point} */
    public Point add(Measure measure, double reading) {
        add(measure, new Value((float) reading, 1));
        return this;
    }

    /** Adds the readings of a later point. */
    void add(Point later) {
        later.values.forEach(this::add);
    }

    private void add(Measure measure, Value value) {
        values.merge(
                measure,
                value,
                (earlier, later) -> new Value(
                        measure.merge(earlier.number, earlier.readings, later.number, later.readings),
                        earlier.readings + later.readings));
    }

    static Point read(ByteBuffer in) {
        Point point = new Point();
        for (Measure measure : MEASURES) {
            Value value = new Value(in.getFloat(), in.getInt());
            if (value.readings > 0) {
                point.values.put(measure, value);
            }
        }
        return point;
    }

    void write(ByteBuffer out) {
        for (Measure measure : MEASURES) {
            Value value = values.getOrDefault(measure, new Value(0, 0));
            out.putFloat(value.number).putInt(value.readings);
        }
    }
}
