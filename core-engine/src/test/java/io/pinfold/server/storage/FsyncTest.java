package io.pinfold.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The tests of power failures use simulated disks. This one asks the flight recorder whether the real disk calls fsync. */
@Tag("slow")
class FsyncTest {
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "directories cannot be forced")
    void forcingAFileOrItsDirectoryReachesTheOperatingSystem(@TempDir Path directory) throws IOException {
        Path data = directory.resolve("data");
        Path events = directory.resolve("events.jfr");
        FileDisk disk = new FileDisk(data);
        try (Recording recording = new Recording();
                DiskFile file = disk.create("file")) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            file.force();
            disk.forceDirectory();
            recording.dump(events);
        }

        List<String> forced = RecordingFile.readAllEvents(events).stream()
                .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .map(event -> String.valueOf(event.getString("path")))
                .filter(path -> path.startsWith(data.toString())) // other tests run in parallel
                .sorted()
                .toList();
        assertEquals(List.of(data.toString(), data.resolve("file").toString()), forced);
    }
}
