package io.pinfold.console.monitor;

import io.pinfold.server.engine.stats.Speeds;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The slow disks and links that explain a condition, each as a clause with its member and its measured time. Immutable.
 */
record Slowness(List<String> disks, List<String> links) {
    /** {@return the member's own disk and its link to the leader} A slow link is thus reported once, by the follower. */
    static Slowness ofMember(Speeds speeds, int leader) {
        return new Slowness(speeds.slowDisks(id -> id == speeds.member()), speeds.slowLinks(id -> id == leader));
    }

    /** {@return all that the member knows of} */
    static Slowness ofEnsemble(Speeds speeds) {
        return new Slowness(speeds.slowDisks(id -> true), speeds.slowLinks(id -> true));
    }

    boolean isPresent() {
        return !disks.isEmpty() || !links.isEmpty();
    }

    String what() {
        return links.isEmpty() ? "a slow disk" : disks.isEmpty() ? "a slow link" : "a slow disk and a slow link";
    }

    /** {@return a cause, followed by the measurements} */
    String explain(String cause) {
        return Stream.of(List.of(cause), disks, links).flatMap(List::stream).collect(Collectors.joining("; "));
    }

    String advice() {
        String disk = "check whether the volume of the data directory is throttled, full or shared with other programs";
        String link = "check the distance, the bandwidth and the packet loss between these members, and their CPU load";
        return links.isEmpty() ? disk : disks.isEmpty() ? link : disk + "; also " + link;
    }
}
