package io.pinfold.console;

import io.pinfold.AuthId;
import io.pinfold.server.admin.ConsoleProvider.People;
import io.pinfold.server.admin.ConsoleProvider.Visitor;
import io.pinfold.server.engine.AuditLine;
import io.pinfold.server.tree.Authorizer;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Those who logged in. A login is a few names in memory, and counts only from the address where it was made. Confined to the console's thread. */
final class Viewers {
    private static final int MOST = 1_000;
    private static final int KEY_BYTES = 24;

    private final People people;
    private final LongSupplier clock;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, Viewer> byKey = new HashMap<>();

    Viewers(People people, LongSupplier clock) {
        this.people = people;
        this.clock = clock;
    }

    /** {@return who shows this key; without a valid one somebody who is not logged in} */
    Viewer find(Visitor visitor, String key, Authorizer authorizer) {
        Viewer known = byKey.get(key);
        return known != null && whyNot(visitor, known).isEmpty()
                ? known
                : new Viewer("", null, new Clients.Person(visitor.address(), List.of()), authorizer);
    }

    /** {@return why somebody with this key is not logged in, as the beginning of a sentence; empty if he never was} */
    String whyNot(Visitor visitor, String key) {
        Viewer known = byKey.get(key);
        if (known == null) {
            return key.isEmpty() ? "" : "your login was lost, probably because the member was restarted";
        }
        return whyNot(visitor, known);
    }

    private static String whyNot(Visitor visitor, Viewer known) {
        return known.person().address().equals(visitor.address())
                ? known.end()
                : "you logged in from another address than " + visitor.address();
    }

    /**
     * Logs somebody in.
     *
     * @param user empty for the owner of the browser's certificate
     * @param before the key that the browser had; that login ends
     * @return the key to show from now on
     * @throws IllegalArgumentException if the server does not know this user and password
     */
    String login(Visitor visitor, String user, String password, String before, Authorizer authorizer) {
        List<AuthId> proven = identify(visitor, user, password);
        String name = user.isEmpty() ? proven.get(proven.size() - 1).id() : user;
        logout(visitor, before);
        if (byKey.size() == MOST) {
            byKey.values().stream()
                    .max(Comparator.comparingLong(viewer -> idleNanos(viewer)))
                    .ifPresent(this::remove);
        }
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        String key = HexFormat.of().formatHex(bytes);
        byKey.put(key, new Viewer(name, new Login(clock), new Clients.Person(visitor.address(), proven), authorizer));
        return key;
    }

    private static long idleNanos(Viewer viewer) {
        Login login = viewer.login();
        return login == null || !login.end().isEmpty() ? Long.MAX_VALUE : login.idleNanos();
    }

    private void remove(Viewer viewer) {
        Login login = viewer.login();
        if (login != null) {
            login.logout();
        }
        byKey.values().remove(viewer);
    }

    private List<AuthId> identify(Visitor visitor, String user, String password) {
        String obstacle = people.obstacle(visitor);
        if (!obstacle.isEmpty()) {
            throw new IllegalArgumentException("you cannot log in: " + obstacle);
        }
        if (user.indexOf(':') >= 0 || user.isEmpty() && visitor.certificate() == null) {
            throw new IllegalArgumentException("give a user name without a colon");
        }
        List<AuthId> proven = people.identify(visitor, user, password);
        boolean isKnown = !proven.isEmpty();
        people.audit(
                isKnown ? AuditLine.Kind.CHANGE : AuditLine.Kind.SECURITY,
                new AuditLine()
                        .with("user", user)
                        .with("ip", visitor.address())
                        .with("operation", "authenticate")
                        .with("scheme", "console"),
                isKnown ? AuditLine.Result.SUCCESS : AuditLine.Result.FAILURE);
        if (!isKnown) {
            throw new IllegalArgumentException("the server does not know this user and password");
        }
        return proven;
    }

    /** Ends a login, unless the key comes from another address. */
    void logout(Visitor visitor, String key) {
        Viewer known = byKey.get(key);
        Login login = known == null || !whyNot(visitor, known).isEmpty() ? null : known.login();
        if (login != null) {
            login.logout();
        }
    }
}
