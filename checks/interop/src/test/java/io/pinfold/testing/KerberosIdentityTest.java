package io.pinfold.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.server.kerberos.PrincipalNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.sasl.AuthorizeCallback;
import org.apache.zookeeper.server.auth.KerberosName;
import org.apache.zookeeper.server.auth.SaslServerCallbackHandler;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Access control lists name Kerberos principals as those of a released ZooKeeper do, whose own classes answer here. */
@Isolated
@Tag("slow")
class KerberosIdentityTest {
    private static final String RULES = "zookeeper.security.auth_to_local";
    private static final String WITHOUT_HOST = "zookeeper.kerberos.removeHostFromPrincipal";
    private static final String WITHOUT_REALM = "zookeeper.kerberos.removeRealmFromPrincipal";

    private final String ownRealm = new KerberosName("any").getDefaultRealm();

    @AfterEach
    void forget() throws Exception {
        List.of(RULES, WITHOUT_HOST, WITHOUT_REALM).forEach(System::clearProperty);
        KerberosName.setConfiguration();
    }

    @Test
    void identitiesAreThoseOfZooKeeper() throws Exception {
        List<String> principals = new ArrayList<>(List.of("hdfs@", "a/b/c@R", "@R", "/h@R", "a/@R"));
        for (String realm : List.of(ownRealm, "OTHER.EXAMPLE", "AD.EXAMPLE")) {
            for (String name : List.of("alice", "hbase/host1.example", "Bob", "svc-x/host1", "a.b/c.d")) {
                principals.add(name + "@" + realm);
            }
        }
        List<String> rules = List.of(
                "DEFAULT",
                "RULE:[1:$1@$0](.*@OTHER\\.EXAMPLE)s/@.*// DEFAULT",
                "RULE:[2:$1;$2](hbase;.*)s/;.*// RULE:[1:$1](.*)s/[A-Z]/x/g",
                " RULE:[1:$1-$0]\n  RULE:[2:$2]s/host/h/\n",
                "RULE:[2:$1/$2]DEFAULT",
                "RULE:[1:u$1]s/(u)(.)/$2$1/");
        int compared = 0;
        for (String rule : rules) {
            for (int flags = 0; flags < 4; flags++) {
                boolean withHost = (flags & 1) == 0;
                boolean withRealm = (flags & 2) == 0;
                System.setProperty(RULES, rule);
                System.setProperty(WITHOUT_HOST, Boolean.toString(!withHost));
                System.setProperty(WITHOUT_REALM, Boolean.toString(!withRealm));
                KerberosName.setConfiguration();
                PrincipalNames names = new PrincipalNames(ownRealm, rule, withHost, withRealm);
                for (String principal : principals) {
                    assertEquals(
                            ofZooKeeper(principal),
                            names.identity(principal),
                            principal + " " + rule + " host=" + withHost + " realm=" + withRealm);
                    compared++;
                }
            }
        }
        assertEquals(rules.size() * 4 * principals.size(), compared);
    }

    @Test
    void rulesThatCannotWorkAreRefused() {
        for (String rule : List.of("RULE", "RULE:[1:$2]", "RULE:[1:$]", "RULE:[1:$1](()", "DEFAULT anything")) {
            assertThrows(IllegalArgumentException.class, () -> new PrincipalNames("R", rule, true, true), rule);
        }
    }

    /** Null if the login fails. */
    private static @Nullable String ofZooKeeper(String principal) throws Exception {
        SaslServerCallbackHandler handler = new SaslServerCallbackHandler(Map.of());
        AuthorizeCallback authorize = new AuthorizeCallback(principal, principal);
        try {
            handler.handle(new Callback[] {authorize});
        } catch (IllegalArgumentException e) {
            return null;
        }
        return authorize.getAuthorizedID();
    }
}
