package io.pinfold.server.kerberos;

import io.pinfold.kerberos.JaasSection;
import io.pinfold.kerberos.KerberosTickets;
import io.pinfold.server.threads.ThreadShortageException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates members to each other with Kerberos. A member accepts connections as a principal such as {@code zkquorum/host1@REALM}, and
 * makes them as the same principal or as another one of its host, such as {@code learner/host1@REALM}. Thread-safe.
 */
public final class KerberosMembers implements AutoCloseable {
    private static final Pattern PRINCIPAL = Pattern.compile("([^/@]+)/([^/@]+)(?:@(.+))?");

    /**
     * ZooKeeper's settings for Kerberos between members.
     *
     * @param server the options of the login module in the section {@code QuorumServer}
     * @param learner the section {@code QuorumLearner}
     * @param principal the service principal of all members, with {@code _HOST} for their hosts
     * @param canonicalizes whether principals contain the canonical names of the configured hosts
     * @param learnerRequires whether outgoing connections are always authenticated
     * @param serverRequires whether incoming connections must be authenticated
     * @param minReloginMillis the minimum time between renewals of tickets
     */
    public record Options(
            Map<String, String> server,
            JaasSection learner,
            String principal,
            boolean canonicalizes,
            boolean learnerRequires,
            boolean serverRequires,
            int minReloginMillis) {}

    private final Options options;
    private final Subject keytab;
    private final KerberosTickets tickets;
    private final Executor threads = KerberosService.threads();
    private final Map<String, String> canonicalNames = new ConcurrentHashMap<>();
    private final Set<InetSocketAddress> triedWithout = ConcurrentHashMap.newKeySet();

    /**
     * Opens the keytab, without contacting the KDC.
     *
     * @throws IllegalArgumentException if there is no key for the principal; the message is the end of a sentence
     */
    public KerberosMembers(Options options) {
        if (!PRINCIPAL.matcher(options.principal).matches()) {
            throw new IllegalArgumentException(
                    options.principal + " is not a valid service principal; expected one such as zkquorum/_HOST");
        }
        this.options = options;
        this.keytab = KerberosService.keytab(options.server);
        this.tickets = new KerberosTickets(options.learner, options.minReloginMillis);
        tickets.execute(() -> {}); // starts their thread, without which the steps of later attempts would pile up
    }

    /**
     * {@return the authentication of an outgoing connection; null for none} If it is not required, every second attempt still uses it,
     * because the other member may require it already.
     */
    public @Nullable MemberProof calling(InetSocketAddress to) {
        if (!options.learnerRequires && !triedWithout.remove(to)) {
            triedWithout.add(to);
            return null;
        }
        return new MemberProof.Caller(tickets, () -> {
            String host = resolve(to.getHostString()).toLowerCase(Locale.ROOT);
            return options.principal.replaceFirst("@.*", "").replace("/_HOST", "/" + host);
        });
    }

    /** {@return whether {@link #calling} authenticates only every second connection} */
    public boolean alternates() {
        return !options.learnerRequires;
    }

    /** {@return the authentication of an incoming connection} */
    public MemberProof called() {
        return new MemberProof.Called(keytab, threads, this::hostOf);
    }

    /** {@return whether incoming connections without authentication are refused} */
    public boolean isRequired() {
        return options.serverRequires;
    }

    /** {@return the name of a host in principals, as it was last resolved} Does not block: it resolves the name again in the background. */
    public String nameOf(String host) {
        if (options.canonicalizes) {
            try {
                threads.execute(() -> resolve(host));
            } catch (ThreadShortageException e) {
                // The last known name stays in use until the next call.
            }
        }
        return canonicalNames.getOrDefault(host, host);
    }

    private String resolve(String host) {
        try {
            if (options.canonicalizes) {
                canonicalNames.put(host, KerberosTickets.canonicalName(host));
            }
        } catch (UnknownHostException e) {
            // The last known name stays in use while DNS fails.
        }
        return canonicalNames.getOrDefault(host, host);
    }

    /**
     * {@return the host in a member's principal; empty for any other principal} ZooKeeper accepts every principal of a member's host. Here
     * its service and realm must be those of one of this member's two principals, so that {@code HTTP/host1} cannot pose as a member.
     */
    private String hostOf(String principal) {
        Matcher caller = PRINCIPAL.matcher(principal);
        String learner = Objects.requireNonNull(options.learner.kerberos()).getOrDefault("principal", "");
        boolean isMember = caller.matches()
                && (isLike(caller, options.principal.replaceFirst("@.*", "")) || isLike(caller, learner));
        return isMember ? caller.group(2) : "";
    }

    /** {@return whether a caller has the service and realm of a principal} The realm defaults to that of the keytab. */
    private boolean isLike(Matcher caller, String principal) {
        Matcher own = PRINCIPAL.matcher(principal);
        String realm =
                keytab.getPrincipals(KerberosPrincipal.class).iterator().next().getRealm();
        return own.matches()
                && own.group(1).equals(caller.group(1))
                && Objects.requireNonNullElse(own.group(3), realm).equals(caller.group(3));
    }

    @Override
    public void close() {
        tickets.close();
    }
}
