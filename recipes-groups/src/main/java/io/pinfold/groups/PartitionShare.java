package io.pinfold.groups;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which resources one member of a {@link Partitioner} should own. Confined to the partitioner's executor. */
final class PartitionShare implements StableMembers.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Partitioner.class);

    private final String path;
    private final String self;
    private final Set<String> resources;
    /** Empty unless this member is balanced. */
    private final String announcement;

    private final Consumer<Set<String>> listener;
    private Set<String> share = Set.of();

    PartitionShare(
            String path, String self, Set<String> resources, String announcement, Consumer<Set<String>> listener) {
        this.path = path;
        this.self = self;
        this.resources = resources;
        this.announcement = announcement;
        this.listener = listener;
    }

    @Override
    public void settled(Members<String> members) {
        if (!announcement.isEmpty()) {
            firstDissenter(members)
                    .ifPresent(member -> LOG.info(
                            "partitions-not-balanced path={} member={} reason=that member does not use balanced(), or has"
                                    + " other resources or another settling time",
                            path,
                            member.id()));
        }
        select(shareAmong(members.ids(), members));
    }

    @Override
    public void unsettled(Set<String> stayed) {
        select(shareByWeight(stayed));
    }

    @Override
    public void interim(Set<String> selected, Members<String> present) {
        Predicate<String> isKept = share::contains;
        select(isKept.or(shareAmong(selected, present)));
    }

    private Optional<Member<String>> firstDissenter(Members<String> members) {
        return members.all().stream()
                .filter(member -> !member.payload().orElse("").equals(announcement))
                .findFirst();
    }

    private Predicate<String> shareAmong(Set<String> selected, Members<String> present) {
        if (announcement.isEmpty() || firstDissenter(present).isPresent()) {
            return shareByWeight(selected);
        }
        Map<String, String> owners = BalancedShares.owners(resources, selected);
        return resource -> self.equals(owners.get(resource));
    }

    private Predicate<String> shareByWeight(Set<String> members) {
        return resource ->
                Rendezvous.ownerOf(resource, members).filter(self::equals).isPresent();
    }

    private void select(Predicate<String> isOwn) {
        share = resources.stream().filter(isOwn).collect(Collectors.toSet());
        listener.accept(share);
    }
}
