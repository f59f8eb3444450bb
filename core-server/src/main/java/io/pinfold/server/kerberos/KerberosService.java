package io.pinfold.server.kerberos;

import io.pinfold.AuthId;
import io.pinfold.kerberos.KerberosTickets;
import io.pinfold.server.threads.OnDemandPool;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import org.jspecify.annotations.Nullable;

/**
 * The service that clients get tickets for. It has the keys of its keytab, and needs no ticket of its own: it never asks the KDC, so that
 * nothing here has to be renewed. A keytab that changes is read again. Thread-safe.
 */
public final class KerberosService {
    private static final int THREADS = 4;
    private static final int IDLE_SECONDS = 10;
    private static final String FILE = "FILE:";

    private final Subject subject;
    private final PrincipalNames names;
    private final Executor threads = threads();

    /**
     * Opens a service with what {@code Krb5LoginModule} would get. Blocks: it reads the keytab.
     *
     * @param options the options of the module
     * @param names what clients are called
     * @throws IllegalArgumentException if there is no key for the principal; the message is the end of a sentence
     */
    public KerberosService(Map<String, String> options, PrincipalNames names) {
        this.subject = keytab(options);
        this.names = names;
    }

    /** Threads for steps that may read and write files; they end when there is nothing to do. */
    static Executor threads() {
        return new OnDemandPool(THREADS, IDLE_SECONDS, KerberosTickets::newThread);
    }

    /** The principal of a keytab with its keys, which are read again when the file changes. */
    static Subject keytab(Map<String, String> options) {
        String name = options.get("principal");
        if (!Boolean.parseBoolean(options.get("useKeyTab")) || name == null) {
            throw new IllegalArgumentException("a server needs useKeyTab=true, keyTab and principal");
        }
        KerberosPrincipal principal = principal(name);
        String place = options.get("keyTab");
        String file = place != null && place.regionMatches(true, 0, FILE, 0, FILE.length())
                ? place.substring(FILE.length())
                : place;
        KeyTab keys = file == null ? KeyTab.getInstance(principal) : KeyTab.getInstance(principal, new File(file));
        String problem = problem(keys, principal, file);
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException(
                    (file == null ? "the default keytab" : "the keytab " + file) + " " + problem);
        }
        return new Subject(true, Set.of(principal), Set.of(), Set.of(keys));
    }

    private static KerberosPrincipal principal(String name) {
        try {
            return new KerberosPrincipal(name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the principal " + name + " has no realm, and krb5.conf has no default_realm", e);
        }
    }

    private static String problem(KeyTab keys, KerberosPrincipal principal, @Nullable String file) {
        if (!keys.exists()) {
            return "does not exist";
        }
        if (file != null && !new File(file).canRead()) {
            return "cannot be read by this user";
        }
        try {
            return keys.getKeys(principal).length > 0
                    ? ""
                    : "has no key of " + principal + " that this JVM can use; list its keys with klist -kte";
        } catch (IllegalStateException e) {
            return "is malformed: " + e.getMessage();
        }
    }

    /** {@return the default realm of this machine; empty if it has none} Reads {@code krb5.conf}. */
    public static String defaultRealm() {
        try {
            return new KerberosPrincipal("any").getRealm();
        } catch (IllegalArgumentException e) { // that says that there is none
            return "";
        }
    }

    /**
     * Begins the login of a client.
     *
     * @param identities who somebody with a name is
     */
    public KerberosLogin begin(Function<String, List<AuthId>> identities) {
        return new KerberosLogin(subject, names, identities, threads);
    }

    @Override
    public String toString() {
        return subject.getPrincipals().toString();
    }
}
