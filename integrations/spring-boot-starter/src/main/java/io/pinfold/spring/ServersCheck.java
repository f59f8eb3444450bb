package io.pinfold.spring;

import io.pinfold.BadArgumentsException;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.net.ConnectString;
import java.util.Collections;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns if a client bean of the application takes the starter's locks away from {@code pinfold.servers}. Stateless. */
final class ServersCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ServersCheck.class);

    private ServersCheck() {}

    static void warnIfIgnored(String configured, PinfoldClient client) {
        ClientRuntime runtime = client.runtime();
        // A real client has stored its connect string. A mock may return anything.
        Object stored =
                runtime == null ? null : runtime.shared(ConnectString.class, () -> ConnectString.parse(configured));
        if (stored instanceof ConnectString used && !matches(configured, used)) {
            LOG.warn(
                    "servers-ignored configured={} used={} reason=The application's PinfoldClient bean replaces the"
                            + " starter's client, so its locks, jobs and elections do not exclude instances that use"
                            + " pinfold.servers. If the bean is for a second ensemble, declare it with"
                            + " @Bean(defaultCandidate = false). Otherwise, set pinfold.servers to the bean's servers",
                    configured,
                    String.join(",", used.addresses()) + used.chroot());
        }
    }

    /** Two lists with a common server lead to the same ensemble. */
    private static boolean matches(String configured, ConnectString used) {
        try {
            ConnectString expected = ConnectString.parse(configured);
            return expected.chroot().equals(used.chroot()) && !Collections.disjoint(expected.servers(), used.servers());
        } catch (BadArgumentsException e) {
            return false; // the application may have set any text, only to activate the starter
        }
    }
}
