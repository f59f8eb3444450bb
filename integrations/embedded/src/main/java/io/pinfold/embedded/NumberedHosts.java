package io.pinfold.embedded;

import io.pinfold.server.ConfigException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The members are the hosts with the lowest numbers at the end of their names, as a Kubernetes StatefulSet gives them. Immutable.
 *
 * @param domain where the DNS has the names
 * @param self this instance, whose host name gives the names of the others, and whose ports are those of all
 */
record NumberedHosts(String domain, InstanceAddress self) implements Discovery {
    private static final Pattern NUMBERED = Pattern.compile("([^.]*-)(\\d{1,9})(?:\\..*)?");

    @Override
    public Places find(int size) {
        List<InstanceAddress> members =
                IntStream.range(0, size).mapToObj(this::instance).toList();
        int number = ownNumber();
        return new Places(members, number < size ? number + 1 : 0);
    }

    @Override
    public boolean isSelf(InstanceAddress member) {
        return instance(ownNumber()).equals(member);
    }

    private InstanceAddress instance(int number) {
        return new InstanceAddress(ownName().group(1) + number + "." + domain, self.clientPort(), self.peerPort());
    }

    private int ownNumber() {
        return Integer.parseInt(ownName().group(2));
    }

    private Matcher ownName() {
        Matcher name = NUMBERED.matcher(self.host());
        if (!name.matches()) {
            throw new ConfigException("The host name " + self.host()
                    + " does not end with a number such as app-0; use a" + " StatefulSet, or call instances(...)");
        }
        return name;
    }
}
