package io.pinfold.console.history;

import io.pinfold.console.history.Event.Lane;
import io.pinfold.console.history.SlotFile.Slot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The past of a member, in rings of slots. A slot of a ring begins with its number: that of its interval since 1970 for a point, a
 * counter for an event. The number decides the position, so the file has no pointer that could be lost, and a slot that was not
 * written in the last round shows as a gap. Not thread-safe.
 */
public final class History {
    /** The name of the file in the data directory. */
    public static final String FILE = "console-history";

    /** How far back somebody looks, and how closely. */
    public enum Span {
        HOUR(10_000, 360),
        DAY(300_000, 288),
        WEEK(1_800_000, 336);

        private final long stepMillis;
        private final int points;

        Span(long stepMillis, int points) {
            this.stepMillis = stepMillis;
            this.points = points;
        }

        /** {@return the time from one point to the next} */
        public long stepMillis() {
            return stepMillis;
        }

        /** {@return when the first point begins; the last one contains the given time} */
        public long fromMillis(long nowMillis) {
            return (nowMillis / stepMillis - points + 1) * stepMillis;
        }
    }

    /** What is compared with its former state, also after a restart. */
    enum Note {
        SETTINGS,
        MEMBERS
    }

    private record Ring(int offset, int slots, int slotBytes) {
        Ring next(int nextSlots, int nextSlotBytes) {
            return new Ring(end(), nextSlots, nextSlotBytes);
        }

        int end() {
            return offset + slots * slotBytes;
        }

        Slot slot(long number) {
            return new Slot(offset + Math.floorMod(number, slots) * slotBytes, slotBytes);
        }
    }

    /** Format 2 added four measures to each point, and the ring of alarms. */
    private static final int FORMAT = 2;

    private static final int EVENT_BYTES = 256;
    private static final List<Ring> RINGS = rings(Measure.values().length);
    private static final List<Ring> FORMAT_1_RINGS = rings(8).subList(0, RINGS.size() - 1);

    private static final Map<Span, Ring> POINTS =
            Map.of(Span.HOUR, RINGS.get(0), Span.DAY, RINGS.get(1), Span.WEEK, RINGS.get(2));
    private static final Map<Lane, Ring> EVENTS = Map.of(
            Lane.LEADER,
            RINGS.get(3),
            Lane.MEMBERS,
            RINGS.get(4),
            Lane.CONFIGURATION,
            RINGS.get(5),
            Lane.ALARMS,
            RINGS.get(8));
    private static final Ring SETTINGS_NOTE = RINGS.get(6);
    private static final Ring MEMBERS_NOTE = RINGS.get(7);

    private final SlotFile file;
    /** The events of each lane by their number. */
    private final Map<Lane, NavigableMap<Long, Event>> events = new EnumMap<>(Lane.class);

    private long eventsAdded;

    /**
     * Reads the history of a data directory. Blocks on the disk.
     *
     * @param dataDir null to keep the history in memory
     * @param writer runs the writes, which may block, one after the other
     */
    public History(@Nullable Path dataDir, Executor writer) {
        file = new SlotFile(
                dataDir == null ? null : dataDir.resolve(FILE), FORMAT, size(RINGS), size(FORMAT_1_RINGS), writer);
        file.takePrevious().ifPresent(this::convert);
        EVENTS.forEach((lane, ring) -> events.put(lane, load(file, ring)));
    }

    /** {@return the rings in the order of the file} */
    private static List<Ring> rings(int measures) {
        int pointBytes = Integer.BYTES + Long.BYTES + measures * Point.BYTES_PER_MEASURE;
        Ring hour = new Ring(SlotFile.HEADER.end(), Span.HOUR.points, pointBytes);
        Ring day = hour.next(Span.DAY.points, pointBytes);
        Ring week = day.next(Span.WEEK.points, pointBytes);
        Ring leaders = week.next(500, EVENT_BYTES);
        Ring members = leaders.next(500, EVENT_BYTES);
        Ring configurations = members.next(100, EVENT_BYTES);
        Ring settingsNote = configurations.next(1, 16_384);
        Ring membersNote = settingsNote.next(1, 16_384);
        Ring alarms = membersNote.next(500, 96);
        return List.of(hour, day, week, leaders, members, configurations, settingsNote, membersNote, alarms);
    }

    private static int size(List<Ring> rings) {
        return rings.get(rings.size() - 1).end();
    }

    /** Copies the slots of format 1. The zeros after each old point mean that the new measures are unknown. */
    private void convert(SlotFile previous) {
        for (int ring = 0; ring < FORMAT_1_RINGS.size(); ring++) {
            for (int i = 0; i < RINGS.get(ring).slots; i++) {
                ByteBuffer content = previous.read(FORMAT_1_RINGS.get(ring).slot(i));
                if (content != null) {
                    file.write(RINGS.get(ring).slot(i), out -> out.put(content));
                }
            }
        }
    }

    private static NavigableMap<Long, Event> load(SlotFile file, Ring ring) {
        NavigableMap<Long, Event> found = new TreeMap<>();
        for (int i = 0; i < ring.slots; i++) {
            ByteBuffer in = file.read(ring.slot(i));
            if (in != null) {
                long number = in.getLong();
                Event event = Event.read(in);
                if (event != null) {
                    found.put(number, event);
                }
            }
        }
        return found;
    }

    /** Adds readings to the points that contain their time. */
    public void add(long atMillis, Point readings) {
        POINTS.forEach((span, ring) -> {
            long number = atMillis / span.stepMillis;
            Point point = point(ring, number);
            point.add(readings);
            file.write(ring.slot(number), out -> point.write(out.putLong(number)));
        });
    }

    /** Adds an event, in place of the oldest one if its lane is full. */
    public void add(Event event) {
        Ring ring = Objects.requireNonNull(EVENTS.get(event.kind().lane()));
        NavigableMap<Long, Event> lane = lane(event.kind().lane());
        long number = lane.isEmpty() ? 0 : lane.lastKey() + 1;
        lane.put(number, event);
        lane.headMap(number - ring.slots, true).clear();
        file.write(ring.slot(number), out -> event.write(out.putLong(number)));
        eventsAdded++;
    }

    /** {@return the points of a span, the oldest first} */
    public List<Point> points(Span span, long nowMillis) {
        Ring ring = Objects.requireNonNull(POINTS.get(span));
        long first = span.fromMillis(nowMillis) / span.stepMillis;
        List<Point> points = new ArrayList<>();
        for (int i = 0; i < span.points; i++) {
            points.add(point(ring, first + i));
        }
        return points;
    }

    private Point point(Ring ring, long number) {
        ByteBuffer in = file.read(ring.slot(number));
        return in == null || in.getLong() != number ? new Point() : Point.read(in);
    }

    /** {@return the events of a lane, the latest first} */
    public List<Event> events(Lane lane) {
        return List.copyOf(lane(lane).descendingMap().values());
    }

    private NavigableMap<Long, Event> lane(Lane lane) {
        return Objects.requireNonNull(events.get(lane));
    }

    /** {@return how many events were added since the history was read} */
    public long eventsAdded() {
        return eventsAdded;
    }

    /** Replaces a note. {@return its former text; empty if that is unknown, because there was none or it was too long} */
    String replace(Note note, String text) {
        Slot slot = (note == Note.SETTINGS ? SETTINGS_NOTE : MEMBERS_NOTE).slot(0);
        ByteBuffer former = file.read(slot);
        String formerText = former == null ? "" : Event.text(former);
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        file.write(slot, out -> out.put(bytes, 0, bytes.length > out.remaining() ? 0 : bytes.length));
        return formerText;
    }

    /** Begins to write what was added, unless a write is under way. {@return the end of the write that is under way then} */
    public CompletableFuture<?> save() {
        return file.save();
    }

    /** {@return why the history will not survive a restart, as a sentence; empty if it will, or the member has no data directory} */
    public String problem() {
        return file.problem().isEmpty()
                ? ""
                : "This history is not saved in the file " + FILE + " of the data directory: " + file.problem() + ".";
    }
}
