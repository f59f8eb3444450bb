package io.pinfold.server.move;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file in a data directory that says what the data are. Immutable. */
public enum DirectoryMarker {
    /** An import has not filled the directory completely. */
    IMPORT_UNFINISHED("import-unfinished"),
    /** The data are a copy of a running ZooKeeper ensemble, which decides what changes. */
    FOLLOWS_ZOOKEEPER("follows-zookeeper"),
    /** The server took over from a ZooKeeper ensemble. The file says when, and with whom. */
    TOOK_OVER("took-over");

    private final String fileName;

    DirectoryMarker(String fileName) {
        this.fileName = fileName;
    }

    /** {@return the name of the file} */
    public String fileName() {
        return fileName;
    }

    /** Creates an empty file, and the directory if that is missing. */
    public void create(Path dataDir) throws IOException {
        PrivateFiles.createDirectory(dataDir);
        Files.writeString(dataDir.resolve(fileName), "", CREATE, WRITE);
    }

    /** Deletes the file; that is durable when this returns. */
    public void delete(Path dataDir) throws IOException {
        Files.delete(dataDir.resolve(fileName));
        new FileDisk(dataDir).forceDirectory();
    }

    /** {@return whether the file is there} */
    public boolean exists(Path dataDir) {
        return Files.exists(dataDir.resolve(fileName));
    }
}
