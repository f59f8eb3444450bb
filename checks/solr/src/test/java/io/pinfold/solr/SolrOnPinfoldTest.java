package io.pinfold.solr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.NoAuthException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.ports.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.apache.solr.client.solrj.impl.CloudSolrClient;
import org.apache.solr.client.solrj.request.CollectionAdminRequest;
import org.apache.solr.client.solrj.request.SolrQuery;
import org.apache.solr.common.SolrInputDocument;
import org.apache.solr.common.cloud.SaslZkACLProvider;
import org.apache.solr.common.cloud.ZkMaintenanceUtils;
import org.apache.solr.embedded.JettyConfig;
import org.apache.solr.embedded.JettySolrRunner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Apache Solr logs in to Pinfold with Kerberos, as it does to ZooKeeper, and hides what only it may read. */
@Tag("extended")
class SolrOnPinfoldTest {
    private static final String REALM = "SOLR.TEST";
    private static final String KRB5 = "java.security.krb5.conf";
    private static final String JAAS = "java.security.auth.login.config";

    @TempDir
    private Path dir;

    @AfterEach
    void forget() {
        List.of(KRB5, JAAS, "zkHost").forEach(System::clearProperty);
    }

    @Test
    @Timeout(180)
    void solrServesACollection() throws Exception {
        SimpleKdcServer kdc = startKdc();
        ServerConfig config = ServerConfig.load(Files.writeString(
                dir.resolve("zoo.cfg"), """
                dataDir=%s
                clientPort=0
                clientPortAddress=127.0.0.1
                admin.enableServer=false
                kerberos.removeHostFromPrincipal=true
                kerberos.removeRealmFromPrincipal=true
                %s=%s
                """.formatted(dir.resolve("data"), JAAS, System.getProperty(JAAS))));
        try (PinfoldServer server = PinfoldServer.start(config)) {
            try (PinfoldClient operator = PinfoldClient.connect("localhost:" + server.clientPort())) {
                operator.create("/solr", null); // Solr 10.1 gives security.json a closed ACL only below a chroot
            }
            String servers = "localhost:" + server.clientPort() + "/solr";
            JettySolrRunner solr = startSolr(servers);
            try {
                assertEquals(1, documentsFound(solr));
                try (PinfoldClient stranger = PinfoldClient.connect(servers)) {
                    assertEquals(List.of("orders"), stranger.children("/collections"));
                    assertThrows(NoAuthException.class, () -> stranger.get("/security.json"));
                }
            } finally {
                solr.stop();
            }
        } finally {
            kdc.stop();
        }
    }

    private SimpleKdcServer startKdc() throws KrbException, IOException {
        SimpleKdcServer kdc = new SimpleKdcServer();
        kdc.setWorkDir(dir.toFile());
        kdc.setKdcRealm(REALM);
        kdc.setKdcHost("127.0.0.1");
        kdc.setAllowUdp(false);
        kdc.setKdcTcpPort(LoopbackPorts.pick());
        kdc.init();
        kdc.start();
        use(KRB5, """
                [libdefaults]
                    default_realm = %s
                    udp_preference_limit = 1
                [realms]
                    %s = {
                        kdc = 127.0.0.1:%d
                    }
                """.formatted(REALM, REALM, kdc.getKdcSetting().getKdcTcpPort()));
        use(JAAS, section(kdc, "Server", "zookeeper/localhost") + section(kdc, "Client", "solr/localhost"));
        return kdc;
    }

    private void use(String property, String configuration) throws IOException {
        Path file = Files.writeString(dir.resolve(property), configuration);
        System.setProperty(property, file.toString());
    }

    private String section(SimpleKdcServer kdc, String name, String principal) throws KrbException {
        File keytab = dir.resolve(name + ".keytab").toFile();
        kdc.createPrincipal(principal);
        kdc.exportPrincipal(principal, keytab);
        return """
                %s {
                    com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true
                        keyTab="%s" principal="%s";
                };
                """.formatted(name, keytab, principal);
    }

    private JettySolrRunner startSolr(String servers) throws Exception {
        int port = LoopbackPorts.pick();
        Path home = Files.createDirectory(dir.resolve("solr"));
        Files.writeString(home.resolve("solr.xml"), """
                <solr><solrcloud>
                  <str name="host">127.0.0.1</str>
                  <int name="hostPort">%d</int>
                  <str name="zkACLProvider">%s</str>
                </solrcloud></solr>
                """.formatted(port, SaslZkACLProvider.class.getName()));
        System.setProperty("zkHost", servers);
        JettySolrRunner solr = new JettySolrRunner(
                home.toString(),
                new Properties(),
                JettyConfig.builder().setPort(port).build());
        solr.start();
        return solr;
    }

    private long documentsFound(JettySolrRunner solr) throws Exception {
        Path configuration = Files.createDirectory(dir.resolve("configuration"));
        Files.writeString(configuration.resolve("schema.xml"), """
                <schema name="orders" version="1.6">
                  <fieldType name="string" class="solr.StrField"/>
                  <fieldType name="long" class="solr.LongPointField" docValues="true"/>
                  <field name="id" type="string" indexed="true" stored="true" required="true"/>
                  <field name="_version_" type="long" indexed="false" stored="false"/>
                  <uniqueKey>id</uniqueKey>
                </schema>
                """);
        Files.writeString(configuration.resolve("solrconfig.xml"), """
                <config>
                  <luceneMatchVersion>10.4</luceneMatchVersion>
                  <schemaFactory class="ClassicIndexSchemaFactory"/>
                  <updateHandler class="solr.DirectUpdateHandler2"><updateLog/></updateHandler>
                  <requestHandler name="/select" class="solr.SearchHandler"/>
                </config>
                """);
        ZkMaintenanceUtils.uploadToZK(
                solr.getCoreContainer().getZkController().getZkClient(), configuration, "/configs/orders", null);
        try (CloudSolrClient client = new CloudSolrClient.Builder(
                        List.of(solr.getBaseUrl().toString()))
                .withDefaultCollection("orders")
                .build()) {
            CollectionAdminRequest.createCollection("orders", "orders", 1, 1).process(client);
            SolrInputDocument order = new SolrInputDocument();
            order.addField("id", "one");
            client.add(order);
            client.commit();
            return client.query(new SolrQuery("id:one")).getResults().getNumFound();
        }
    }
}
