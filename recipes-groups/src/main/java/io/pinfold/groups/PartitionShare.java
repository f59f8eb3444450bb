package io.pinfold.groups;

import java.util.Map;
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
        if (!announcement.isEmpty() && allAgree(members)) {
            Map<String, String> owners = BalancedShares.owners(resources, members.ids());
            select(resource -> self.equals(owners.get(resource)));
        } else {
            selectByWeight(members.ids());
        }
    }

    @Override
    public void unsettled(Set<String> stayed) {
        selectByWeight(stayed);
    }

    private boolean allAgree(Members<String> members) {
        for (Member<String> member : members.all()) {
            if (!member.payload().orElse("").equals(announcement)) {
                LOG.info(
                        "partitions-not-balanced path={} member={} reason=that member does not use balanced(), or has"
                                + " other resources or another settling time",
                        path,
                        member.id());
                return false;
            }
        }
        return true;
    }

    private void selectByWeight(Set<String> members) {
        select(resource ->
                Rendezvous.ownerOf(resource, members).filter(self::equals).isPresent());
    }

    private void select(Predicate<String> isOwn) {
        listener.accept(resources.stream().filter(isOwn).collect(Collectors.toSet()));
    }
}
