package io.pinfold.embedded;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members are the instances that came first. They write the list themselves: {@code member-1}, {@code member-2} and so on are
 * symbolic links whose targets are addresses, because a file system creates a link with its target, and only if there is none.
 * Not thread-safe.
 */
final class SharedDirectory implements Discovery {
    private static final Logger LOG = LoggerFactory.getLogger(SharedDirectory.class);
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final int CHECKS_PER_MESSAGE = 300;
    private static final int LARGEST = 5;

    private final Path directory;
    private final InstanceAddress self;
    /** The number that this object registered; 0 if there is none, or an earlier process did. */
    private int registered;

    /**
     * Changes nothing yet.
     *
     * @param directory the directory, which all instances see
     * @param self this instance
     */
    SharedDirectory(Path directory, InstanceAddress self) {
        this.directory = directory;
        this.self = self;
    }

    @Override
    public Places find(int size) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        for (int check = 0; ; check++) {
            SortedMap<Integer, InstanceAddress> members = members(size);
            if (members.size() < size && !members.containsValue(self)) {
                register(members, size);
                members = members(size);
            }
            if (members.size() == size) {
                return places(members);
            }
            if (check % CHECKS_PER_MESSAGE == 0) {
                LOG.info("waiting-for-instances directory={} members={} wanted={}", directory, members, size);
            }
            Pause.of(INTERVAL);
        }
    }

    @Override
    public boolean isSelf(InstanceAddress member) {
        return self.equals(member);
    }

    Places places(SortedMap<Integer, InstanceAddress> members) {
        List<InstanceAddress> all = List.copyOf(members.values());
        return new Places(all, all.indexOf(self) + 1);
    }

    /** Creates the directory and those of the links to these members that are missing. */
    void restore(List<InstanceAddress> members) throws IOException {
        Files.createDirectories(directory);
        for (int number = 1; number <= members.size(); number++) {
            if (createLink(number, members.get(number - 1))) {
                LOG.warn("link-restored link={} address={}", link(number), members.get(number - 1));
            }
        }
    }

    /** A member that lost its place because its number is too high for a smaller ensemble still has its link. */
    @Override
    public boolean knowsFormerMember() throws IOException {
        return members(LARGEST).containsValue(self);
    }

    /** An instance that never ran may come back with another address, and would leave a place that nobody fills. */
    @Override
    public void withdraw() {
        try {
            if (registered > 0 && self.equals(members(registered).get(registered))) {
                Files.delete(link(registered));
            }
        } catch (IOException e) {
            LOG.warn(
                    "link-left link={} reason=this instance did not start, and cannot delete its link; delete it if the"
                            + " instance does not come back with this address",
                    link(registered),
                    e);
        }
    }

    /** Takes the first free number, unless another instance is faster. */
    private void register(SortedMap<Integer, InstanceAddress> members, int size) throws IOException {
        int free = IntStream.rangeClosed(1, size)
                .filter(number -> !members.containsKey(number))
                .findFirst()
                .orElseThrow();
        if (createLink(free, self)) {
            registered = free;
        }
    }

    /** {@return whether the number was free} */
    private boolean createLink(int number, InstanceAddress address) throws IOException {
        try {
            Files.createSymbolicLink(link(number), Path.of(address.toString()));
            return true;
        } catch (FileAlreadyExistsException e) {
            LOG.debug("place-taken directory={} member={}", directory, number);
            return false;
        } catch (UnsupportedOperationException e) {
            throw new IOException(directory + " needs a file system with symbolic links", e);
        }
    }

    SortedMap<Integer, InstanceAddress> members(int size) throws IOException {
        SortedMap<Integer, InstanceAddress> members = new TreeMap<>();
        for (int number = 1; number <= size; number++) {
            try {
                String address = Files.readSymbolicLink(link(number)).toString();
                members.put(number, InstanceAddress.parse(address));
            } catch (NoSuchFileException e) {
                LOG.trace("place-free directory={} member={}", directory, number);
            }
        }
        return members;
    }

    private Path link(int number) {
        return directory.resolve("member-" + number);
    }
}
