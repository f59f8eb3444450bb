package io.pinfold.embedded;

import io.pinfold.server.ConfigException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The members are the first instances of a list. Immutable.
 *
 * @param instances the same list in the same order for every instance
 * @param self this instance; null to compare the list with the addresses of this machine
 */
record ListedInstances(
        List<InstanceAddress> instances, @Nullable InstanceAddress self) implements Discovery {
    @Override
    public Places find(int size) throws InterruptedException {
        if (instances.size() < size) {
            throw new ConfigException("An ensemble of " + size + " members needs at least as many instances, but "
                    + instances + " are listed");
        }
        List<InstanceAddress> members = instances.subList(0, size);
        if (members.stream().distinct().count() < size) {
            throw new ConfigException("An instance is listed twice in " + members);
        }
        return new Places(members, own(members));
    }

    @Override
    public boolean isSelf(InstanceAddress member) {
        return self == null ? ThisMachine.is(member.host()) : self.equals(member);
    }

    private int own(List<InstanceAddress> members) throws InterruptedException {
        if (self != null) {
            return members.indexOf(self) + 1;
        }
        ThisMachine.awaitNames(members.stream().map(InstanceAddress::host).toList());
        List<Integer> here = IntStream.rangeClosed(1, members.size())
                .filter(id -> ThisMachine.is(members.get(id - 1).host()))
                .boxed()
                .toList();
        if (here.size() > 1) {
            throw new ConfigException("Several of " + members + " are on this machine: call self(address) to say which"
                    + " of them this instance is");
        }
        return here.isEmpty() ? 0 : here.get(0);
    }
}
