package io.pinfold.cli;

import java.util.Locale;

/** What may go wrong in an ensemble, by the name of its alarm: what that concerns, and words of its cause and its next step. */
enum Incident {
    NO_QUORUM(
            "member 1",
            "Member 1 has no leader, so its clients cannot write: of the voters [1, 2, 3] the members [2, 3] are missing",
            "Start the missing members"),
    MEMBER_DOWN(
            "member 3",
            "Member 3 on 127.0.0.1 cannot be reached; 2 of 3 voters are up, and one more failure stops all clients",
            "Start it; if it is running, read its log"),
    MEMBER_BEHIND(
            "member 3", "Member 3 is falling behind", "Check whether the volume of the data directory is throttled"),
    MEMBER_SLOW("member 3", "Member 3 has a slow disk; an fsync on member 3 takes ", "is throttled, full or shared"),
    MEMBER_UNLISTED(
            "member 3",
            "Member 3 is not in the configuration file of member 2, but is still a member: the list has fewer than 3 voters",
            "To keep it, restore its line"),
    ADDRESS_UNUSABLE(
            "member 3",
            "cannot use the one in the configuration files, three.example:",
            "Correct server.3 in every configuration file"),
    FILES_MISSING(
            "member 2",
            "Member 2 cannot start again, because files of its data directory were deleted: log-",
            "Do not stop this server, because it may have the last copy"),
    DISK_NEARLY_FULL("member 3", " MB of free disk space", "Delete other files on the volume of its data directory"),
    DATA_NEARLY_FULL("ensemble", " of the data limit of 16.0 MB", "Delete znodes, or give every voter a larger heap"),
    LIMIT_REACHED(
            "member 2",
            "Member 2 rejects requests or clients at the limit connections_per_address",
            "raise maxClientCnxns"),
    CERTIFICATE_EXPIRES(
            "member 2", "Member 2 presents a certificate to clients that expires at ", "Replace its key store file"),
    CLOCK_OFF(
            "member 3",
            "Member 3 has a clock that is about 1 d 0 h ahead of the others",
            "Synchronize the clock of its machine"),
    DEADLOCK(
            "/locks/account-a",
            ") waits for /locks/account-a, which app-3 (session 0x",
            "Restart one of these processes, and acquire these locks in the same order"),
    HOLDER_SILENT(
            "/locks/nightly-report", ": its process is paused, has crashed, or is disconnected", "Resume that process"),
    LONG_WAIT("/locks/invoice-run", ", behind app-7 (session 0x", "Find out what the holder is doing"),
    QUOTA_NEARLY_USED(
            "/uploads", "The subtree uses 19 of the 20 znodes that its quota allows", "raise the limit with setquota"),
    QUEUE_BACKLOG("/queues/thumbnails", "and no consumer has claimed one", "Start the consumers"),
    DEAD_LETTERS(
            "/queues/mail",
            " in the dead-letter queue",
            "Read the reasons with pinfold queue list /queues/mail --dead");

    final String cause;
    final String nextStep;
    final String subject;

    Incident(String subject, String cause, String nextStep) {
        this.subject = subject;
        this.cause = cause;
        this.nextStep = nextStep;
    }

    String alarm() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String heading() {
        return alarm() + " " + subject + " since ";
    }
}
