package io.pinfold.packaging;

import static io.pinfold.packaging.ApiServer.CHART;
import static io.pinfold.packaging.Sandbox.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Changes the update strategy on an API server that adds {@code maxUnavailable} by default, as Kubernetes 1.37 does. Helm 4 uses
 * server-side apply, and without it patches like Helm 3.
 */
@Tag("extended")
@Tag("containers")
class ChartStrategyTest {
    private static final String INSTALL = ApiServer.INSTALL + ApiServer.ALL_CLIENTS;
    private static final String RELEASE_0_6 = "6adbcec1";
    private static final String ON_DELETE = "{\"type\":\"OnDelete\"}";

    private static Sandbox sandbox;
    private static String olderChart;

    @BeforeAll
    static void startServer(@TempDir Path home) throws Exception {
        sandbox = ApiServer.start(home, "--feature-gates=MaxUnavailableStatefulSet=true");
        olderChart = ApiServer.chartOf(sandbox, RELEASE_0_6);
    }

    @BeforeEach
    void useANewNamespace() throws Exception {
        ApiServer.useNewNamespace(sandbox);
    }

    @AfterAll
    static void stopServer() throws IOException {
        if (sandbox != null) {
            sandbox.close();
        }
    }

    /** Flux refuses a manifest that has an object twice. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void freshReleaseSwitchesBothWaysWithOneStatefulSet(boolean serverSide) throws Exception {
        install(CHART, serverSide);

        sandbox.run(INSTALL + "--set updateStrategy=OnDelete");
        assertEquals(ON_DELETE, strategy());
        assertEquals("1", sandbox.run("helm get manifest pinfold | grep -c '^kind: StatefulSet'"));

        sandbox.run(INSTALL + "--reset-values");
        assertEquals(rollingUpdate(0), strategy());
    }

    /** A StatefulSet can have been stored by a chart that owned no field of the strategy, or only the partition. */
    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void olderReleaseSwitchesToOnDelete(boolean serverSide, boolean wasUpgraded) throws Exception {
        install(olderChart, serverSide);
        if (wasUpgraded) {
            sandbox.run("helm upgrade pinfold " + olderChart);
        }

        sandbox.run(INSTALL + "--set updateStrategy=OnDelete");

        assertEquals(ON_DELETE, strategy());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void patchedOnDeleteSurvivesUpgrades(boolean serverSide) throws Exception {
        install(CHART, serverSide);
        sandbox.run(Manual.block("kubectl patch"));

        for (int tag = 2; tag <= 3; tag++) {
            sandbox.run(INSTALL + "--set image=pinfold:" + tag);
            assertEquals(ON_DELETE, strategy());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void patchedPartitionSurvivesUpgradesUntilTheOperatorSwitches(boolean serverSide) throws Exception {
        install(CHART, serverSide);
        sandbox.run("""
                kubectl patch statefulset pinfold -p '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":2}}}}'
                """);

        for (String value : new String[] {"", "RollingUpdate"}) {
            sandbox.run(INSTALL + "--set updateStrategy=" + value);
            assertEquals(rollingUpdate(2), strategy());
        }

        sandbox.run(Manual.block("kubectl patch"));
        sandbox.run(INSTALL + "--set updateStrategy=OnDelete");
        assertEquals(ON_DELETE, strategy());
    }

    @Test
    void rollingUpdateInTheValuesConflictsWithAPatchUnlessItIsForced() throws Exception {
        String upgrade = INSTALL + "--set updateStrategy=RollingUpdate";
        install(CHART, true);
        sandbox.run(Manual.block("kubectl patch"));

        assertContains("conflict", sandbox.fail(upgrade));
        assertEquals(ON_DELETE, strategy());

        sandbox.run(upgrade + " --force-conflicts");
        assertEquals(rollingUpdate(0), strategy());
    }

    private static void install(String chart, boolean serverSide) throws Exception {
        sandbox.run("helm install pinfold " + chart + " --server-side=" + serverSide);
    }

    private static String rollingUpdate(int partition) {
        return "{\"rollingUpdate\":{\"maxUnavailable\":1,\"partition\":" + partition + "},\"type\":\"RollingUpdate\"}";
    }

    private static String strategy() throws Exception {
        return sandbox.run("kubectl get statefulset pinfold -o jsonpath={.spec.updateStrategy}");
    }
}
