package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** A disk of which some calls fail while a test wants it. Thread-safe as what it wraps, and two volatiles. */
public final class FailingDisk implements Disk {
    private final Disk disk;
    private volatile String failing = "";
    private volatile boolean broken;
    private volatile boolean refused;
    private volatile boolean roomy = true;
    private volatile String reason = "";
    private volatile CompletableFuture<Boolean> held = CompletableFuture.completedFuture(true);
    private final AtomicReference<Runnable> beforeDelete = new AtomicReference<>(() -> {});

    public FailingDisk(Disk disk) {
        this.disk = disk;
    }

    /** Lets calls like "force log-" or "create snapshot-" fail from now on, as an operating system would. */
    public void fail(String calls) {
        broken = false;
        reason = "Input/output error";
        failing = calls;
    }

    /** Lets writing fail from now on, as on a full disk; what was written before can be forced. */
    public void fill() {
        fill("write log-");
    }

    /** Lets such calls fail from now on, as on a full disk. */
    public void fill(String calls) {
        broken = false;
        reason = "No space left on device";
        refused = false;
        failing = calls;
    }

    /** Lets such calls throw what nobody expects from a disk. */
    public void breakDown(String calls) {
        broken = true;
        failing = calls;
    }

    /** Lets forces wait from now on, until the disk is healed. */
    public void hang() {
        held = new CompletableFuture<>();
    }

    /** {@return whether a call has failed since the disk was told to fail} */
    public boolean refusedToWrite() {
        return refused;
    }

    /** Lets something happen just before the next file is deleted. */
    public void beforeNextDelete(Runnable what) {
        beforeDelete.set(what);
    }

    public void heal() {
        failing = "";
        held.complete(true);
    }

    private void call(String what, String name) throws IOException {
        if (!failing.isEmpty() && (what + " " + name).startsWith(failing)) {
            refused = true;
            if (broken) {
                throw new IllegalStateException("a mistake in the program");
            }
            throw reason.startsWith("No space") ? new DiskFullException(reason) : new IOException(reason);
        }
    }

    @Override
    public String location() {
        return disk.location();
    }

    @Override
    public void lock() throws IOException {
        disk.lock();
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list();
    }

    @Override
    public DiskFile create(String name) throws IOException {
        call("create", name);
        return new FailingFile(name, disk.create(name));
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new FailingFile(name, disk.open(name));
    }

    /** Lets the disk be nearly full, or have space again. */
    public void roomy(boolean is) {
        roomy = is;
    }

    @Override
    public boolean hasCapacity() {
        return roomy;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        call("rename", from);
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        call("delete", name);
        beforeDelete.getAndSet(() -> {}).run();
        disk.delete(name);
    }

    @Override
    public void forceDirectory() throws IOException {
        call("sync", "directory");
        disk.forceDirectory();
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }

    private final class FailingFile implements DiskFile {
        private final String name;
        private final DiskFile file;

        FailingFile(String name, DiskFile file) {
            this.name = name;
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            return file.read(position, into);
        }

        @Override
        public void write(long position, ByteBuffer from) throws IOException {
            call("write", name);
            file.write(position, from);
        }

        @Override
        public void extend(long size) throws IOException {
            file.extend(size);
        }

        @Override
        public void force() throws IOException {
            call("force", name);
            held.join();
            file.force();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
