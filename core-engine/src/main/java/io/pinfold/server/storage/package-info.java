/**
 * The durable data of a member: the write-ahead log, snapshots and the identity. Calls block; they belong to the disk thread and the snapshot thread. The content of entries and snapshots is opaque here.
 *
 * <p>{@link io.pinfold.server.storage.Storage} is the entry point. A data directory contains
 *
 * <pre>
 * lock                        held by the process that uses the directory
 * identity-a, identity-b      cluster, member, incarnation and session key, twice ({@code IdentityFiles})
 * metadata-a, metadata-b      epoch, vote, cluster and lost entries, twice ({@code MetadataFiles})
 * log-SEQUENCE                entries ({@code SegmentHeader}, {@code RecordFormat}); the highest sequence is written
 * snapshot-ZXID               the state after that entry, in checksummed blocks ({@code SnapshotFileFormat})
 * id-of-log                   a random line that the directory of a separate log has too ({@code LogOwner})
 * *.new                       never finished; removed at start
 * damaged-NAME                an unusable file, kept until the lost entries are back ({@code LostRangeStore})
 * accept-loss-from-ZXID       made by an operator who agrees to lose what cannot be read
 * </pre>
 *
 * <p>{@code LogRecovery} explains how damage differs from a crash, {@code SegmentWriter} how writing stays fast, and {@code WriteFailureLatch} what follows a failed write.
 * {@code MissingFiles}, {@code DeletedCopies} and {@code FileRepair} deal with files that another program deletes while the server runs.
 *
 * <h2>Format 1</h2>
 *
 * <p>All numbers are big-endian, and all checksums are CRC-32C. {@code SEQUENCE} and {@code ZXID} in names have 16
 * hexadecimal digits, and the sequence has no gaps. A file gets its name when its content is complete and on disk. A
 * running server locks {@code identity-a} as well as {@code lock}.
 *
 * <h2>Log</h2>
 *
 * <p>A log file has its full size from the start: 8 MiB, more for a larger transaction, or less if the disk has little
 * space. The first one of a directory has 1 MiB, so that a new server starts fast. The blocks are allocated as it
 * grows, 1 MiB ahead, so that an fsync rarely has to allocate.
 *
 * <p>The files are small because deleting one can stall every fsync of the file system. On ext4 with {@code discard}, that
 * takes about 1 ms for each MiB. {@code Retention} therefore deletes them one at a time.
 *
 * <p>The header has 4096 bytes:
 *
 * <pre>
 * magic "PINFLOG1" 8 | version 4 | size of the file 4 | cluster 16 | member 8 | sequence 8 | previous zxid 8 | previous chain 8 | flags 4 | check 4
 * </pre>
 *
 * <p>The file continues after <em>previous zxid</em>. Older files are void beyond that transaction.
 *
 * <p>Records grow from the front, and their identifiers from the end of the file, so that one damaged block cannot hit
 * both:
 *
 * <pre>
 * record:      length 4 | check 4 | zxid 8 | chain 8 | forced 8 | payload | zeros up to a multiple of 8
 * identifier:  zxid 8 | offset 4 | length 4 | forced 8 | check of the record 4 | check 4
 * seal:        an identifier with offset 0 and the kind of seal as length
 * </pre>
 *
 * <ul>
 *   <li><em>Chain</em> is a hash over all transactions so far. Two members with the same value have the same history.
 *   <li><em>Forced</em> is the zxid up to which the log was on disk when the record was written. A seal after each
 *       fsync says the same.
 *   <li>Checksums contain a salt from the secret and incarnation of the directory and the sequence of the file. So
 *       neither data from clients nor bytes of another file can look like a record.
 *   <li>The payload is a transaction ({@code TxnCodec}, first byte 1), a membership (first byte 2), or empty: the
 *       barrier of an epoch.
 * </ul>
 *
 * <p>The server writes entries in batches. It acknowledges a batch after its fsync, and only then writes the next one.
 * So a crash can damage the last batch only.
 *
 * <h2>Snapshots</h2>
 *
 * <pre>
 * header:  magic "PINFSNP1" 8 | version 4 | flags 4 | cluster 16 | member 8 | zxid 8 | chain 8 | check 4
 * block:   length 4 | check of number, zxid and bytes 4 | bytes
 * trailer: -1 4 | blocks 8 | bytes 8 | all checks combined 4 | check 4
 * </pre>
 *
 * <p>A snapshot has the state at exactly one zxid, with all sessions, although writes continue meanwhile. If it is
 * damaged, the server uses an older one and the log. It deletes old snapshots and log files only after it has verified
 * enough newer snapshots: three, or one if the disk has little space.
 *
 * <p>A snapshot is due after {@code snapCount} transactions, or when the log since the last one exceeds both 64 MiB and
 * the size of the data.
 *
 * <h2>Damage in an ensemble</h2>
 *
 * <p>A server without peers refuses to start when its log is damaged. A member starts, because the others have the
 * missing part. But it must not act as if it had never acknowledged it:
 *
 * <ol>
 *   <li>It writes to both copies of its metadata from which zxid on the log is unreadable, and the highest zxid of
 *       which it finds a trace.
 *   <li>It continues in a new log file after the last readable record.
 *   <li>Until its log reaches that highest zxid again, it is no candidate, and votes only for members that have the
 *       missing part.
 * </ol>
 *
 * <p>After each kind of damage, the member continues with this:
 *
 * <ul>
 *   <li>A record, or an unreadable sector: the log before it, or the newest snapshot if that covers it.
 *   <li>Header of a log file that a snapshot covers: everything.
 *   <li>Header of another log file: the files before it. It renames the others to {@code damaged-log-...}.
 *   <li>Newest snapshot: an older snapshot and the log, or data from the leader.
 *   <li>One copy of identity or metadata: the other copy.
 *   <li>Both copies; a missing, blank or shortened log file: nothing, so it refuses to start.
 * </ul>
 *
 * <p>If a running member finds damage while it reads its files for another one, it takes a new snapshot from memory and
 * sends that.
 *
 * <p>If no member has the missing part, none is elected, and each logs what it waits for.
 */
package io.pinfold.server.storage;
