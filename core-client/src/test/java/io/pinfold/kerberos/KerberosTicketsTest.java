package io.pinfold.kerberos;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.LoginException;
import javax.security.auth.spi.LoginModule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
public class KerberosTicketsTest {
    private static final String SERVICE = "zookeeper/localhost";
    private static final String GRANTING = "krbtgt/PINFOLD.TEST";
    private static final int LOGINS = 8;
    private static final CountDownLatch REMAINING = new CountDownLatch(LOGINS);

    /** With the default of two seconds, these attempts would take two minutes. */
    @Test
    void renewalStartsWithTheConfiguredInterval(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("jaas.conf"), "Client { " + OneTicket.class.getName() + " required; };");
        JaasSection section = requireNonNull(JaasSection.find(file.toString(), "Client"));
        try (KerberosTickets tickets = new KerberosTickets(section, 1)) {
            FutureTask<Boolean> use = new FutureTask<>(() -> tickets.use("zookeeper/localhost", () -> true));
            assertTrue(tickets.execute(use));
            assertTrue(use.get());

            assertTrue(REMAINING.await(1, TimeUnit.MINUTES));
        }
    }

    /** Java asks for no ticket while the subject has one for that service, however soon that ends. */
    @Test
    void renewalOfACachedTicketDropsTheServiceTicketsThatEndWithIt(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("jaas.conf"), "Client { " + UnchangedCache.class.getName() + " required; };");
        JaasSection section = requireNonNull(JaasSection.find(file.toString(), "Client"));
        try (KerberosTickets tickets = new KerberosTickets(section, TimeUnit.HOURS.toMillis(1))) {
            Subject before = tickets.use(SERVICE, Subject::current);
            before.getPrivateCredentials().add(new CachedTicket(SERVICE));

            Subject after = tickets.use(SERVICE, Subject::current);

            Set<KerberosTicket> left = after.getPrivateCredentials(KerberosTicket.class);
            assertEquals(Set.of(new CachedTicket(GRANTING)), left);
            assertTrue(left.iterator().next().isCurrent(), "It was renewed");
        }
    }

    /** Is due until it has been renewed, for which it needs no KDC. */
    @SuppressWarnings("serial")
    private static final class CachedTicket extends KerberosTicket {
        private static final Date END = Date.from(Instant.EPOCH);
        private boolean isRenewed;

        CachedTicket(String service) {
            super(
                    new byte[1],
                    new KerberosPrincipal("alice@PINFOLD.TEST"),
                    new KerberosPrincipal(service + "@PINFOLD.TEST"),
                    new byte[16],
                    17,
                    renewable(),
                    END,
                    END,
                    END,
                    END,
                    null);
        }

        private static boolean[] renewable() {
            boolean[] flags = new boolean[32];
            flags[8] = true;
            return flags;
        }

        @Override
        public boolean isCurrent() {
            return isRenewed;
        }

        @Override
        public void refresh() {
            isRenewed = true;
        }
    }

    /** Grants the same ticket at each login, like a cache that nobody fills. */
    public static final class UnchangedCache extends OneTicket {
        @Override
        public boolean login() {
            return true;
        }

        @Override
        public boolean commit() {
            return subject.getPrivateCredentials().add(new CachedTicket(GRANTING));
        }
    }

    /** Grants one ticket whose renewal is due, and fails afterwards. */
    public static class OneTicket implements LoginModule {
        Subject subject = new Subject();

        @Override
        public void initialize(Subject owner, CallbackHandler handler, Map<String, ?> state, Map<String, ?> options) {
            subject = owner;
        }

        @Override
        public boolean login() throws LoginException {
            REMAINING.countDown();
            if (REMAINING.getCount() < LOGINS - 1) {
                throw new LoginException("the KDC is down");
            }
            return true;
        }

        @Override
        public boolean commit() {
            Date start = Date.from(Instant.now().minusSeconds(36_000));
            Date end = Date.from(Instant.now().plusSeconds(3_600));
            KerberosPrincipal client = new KerberosPrincipal("alice@PINFOLD.TEST");
            KerberosPrincipal server = new KerberosPrincipal("krbtgt/PINFOLD.TEST@PINFOLD.TEST");
            return subject.getPrivateCredentials()
                    .add(new KerberosTicket(
                            new byte[1], client, server, new byte[16], 17, null, start, start, end, null, null));
        }

        @Override
        public boolean abort() {
            return true;
        }

        @Override
        public boolean logout() {
            return true;
        }
    }
}
