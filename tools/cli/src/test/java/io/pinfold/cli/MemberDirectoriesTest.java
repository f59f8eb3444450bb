package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.evidence.Verdict;
import io.pinfold.server.MemberAddress;
import io.pinfold.server.migration.DirectoryConverter;
import io.pinfold.server.migration.ZooKeeperDirectory;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageException;
import io.pinfold.server.storage.StorageOptions;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.TreeBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first member of three is compared with another directory. */
@Tag("slow")
class MemberDirectoriesTest {
    private static final List<MemberAddress> MEMBERS = List.of(
            new MemberAddress(1, "one", 2888), new MemberAddress(2, "two", 2888), new MemberAddress(3, "three", 2888));

    @TempDir
    private Path dir;

    @BeforeEach
    void writeData() throws Exception {
        TreeBuilder builder = new TreeBuilder();
        new DataTree().forEach(builder::node);
        ZooKeeperDirectory.write(builder.build(1L << 60), dir.resolve("data"), bytes -> written -> {});
        begin("ours");
    }

    private void begin(String ensemble) throws IOException {
        Path data = dir.resolve("data");
        DirectoryConverter.importInto(
                data, data, ImportCommand.clusterMembers(MEMBERS), dir.resolve(ensemble), false, read -> {});
    }

    private Verdict.Result compareWith(String other) throws IOException {
        return MemberDirectories.compare(dir.resolve("ours/member-1"), List.of(dir.resolve(other)))
                .result();
    }

    @Test
    void stoppedMajorityHasNothingLater() throws IOException {
        assertEquals(Verdict.Result.GOOD, compareWith("ours/member-2"));
    }

    @Test
    void importedServerNeedsNoOtherBeforeItsFirstStart() throws IOException {
        Path data = dir.resolve("data");
        DirectoryConverter.importInto(data, data, List.of(), dir.resolve("alone"), false, read -> {});

        assertEquals(
                Verdict.Result.GOOD,
                MemberDirectories.compare(dir.resolve("alone"), List.of()).result());
    }

    @Test
    void memberThatRunsMayChangeMore() throws IOException {
        try (FileDisk running = new FileDisk(dir.resolve("ours/member-2"))) {
            running.lock();

            assertEquals(Verdict.Result.UNKNOWN, compareWith("ours/member-2"));
        }
    }

    @Test
    void memberOfAnotherEnsembleProvesNothing() throws IOException {
        begin("others");

        assertEquals(Verdict.Result.UNKNOWN, compareWith("others/member-2"));
    }

    @Test
    void memberWithoutDataProvesNothing() throws IOException {
        Storage.open(new FileDisk(dir.resolve("new")), StorageOptions.defaults().memberId(2))
                .close();

        assertThrows(StorageException.class, () -> compareWith("new"));
    }
}
