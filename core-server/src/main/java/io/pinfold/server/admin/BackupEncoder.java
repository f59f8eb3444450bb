package io.pinfold.server.admin;

import io.pinfold.server.tree.ZnodeState;
import io.pinfold.wire.JuteWriter;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Writes znodes to a stream in the {@link BackupFormat}. Confined to one thread; the caller closes the stream. */
public final class BackupEncoder {
    private final CheckedOutputStream checked;
    private final DataOutputStream out;
    private final JuteWriter block = new JuteWriter();
    private long znodes;

    /** Begins a backup. */
    public BackupEncoder(OutputStream target, BackupHeader header) throws IOException {
        this.checked = new CheckedOutputStream(target, new CRC32C());
        this.out = new DataOutputStream(new BufferedOutputStream(checked, 1 << 16));
        out.writeLong(BackupFormat.MAGIC);
        out.writeInt(BackupFormat.VERSION);
        BackupFormat.write(block, header);
        writeBlock();
    }

    /** Adds a znode that is not ephemeral. Parents come before their children. */
    public void add(ZnodeState node) throws IOException {
        BackupFormat.write(block, node);
        znodes++;
        if (block.size() >= BackupFormat.BLOCK_BYTES) {
            writeBlock();
        }
    }

    /** Ends the backup, and flushes the stream. */
    public void finish() throws IOException {
        writeBlock();
        out.writeInt(BackupFormat.END);
        out.writeLong(znodes);
        out.flush();
        out.writeInt((int) checked.getChecksum().getValue());
        out.flush();
    }

    private void writeBlock() throws IOException {
        if (block.size() > 0) {
            out.writeInt(block.size());
            out.writeInt(BackupFormat.check(block.array(), block.size()));
            out.write(block.array(), 0, block.size());
            block.reset();
        }
    }
}
