package io.pinfold.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.distribution.PublisherApi.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code tools/release/upload} against stand-ins for Maven Central, the registry and GitHub, which share one journal. */
@Tag("long")
class UploadTest {
    /** Replaces docker, helm and gh. The step in FAILING fails, and a failed creation leaves a draft, as an interrupted gh does. */
    private static final String TOOL = """
            #!/bin/bash
            step="${0##*/} $1"
            case $step in
                'docker login' | 'helm registry') exit 0 ;;
                'gh release') step="gh $2" ;;
            esac
            case $step in
                'gh view') exec test -e release ;;
                'gh create') mkdir release || exit 1 ;;
                'gh upload') [[ $* = *--clobber*.tar.gz*.deb ]] || exit 1 ;;
                'gh edit') [[ $* = *--draft=false* ]] || exit 1 ;;
            esac
            [ "$step" != "$FAILING" ] || { echo "$step failed"; exit 1; }
            echo "$step" >>journal
            """;

    private static final String COMPLETE =
            "PENDING, VALIDATED, docker push, helm push, gh create, PUBLISHING, PUBLISHED";

    @TempDir
    private Path home;

    private Workstation workstation;
    private PublisherApi central;
    private Path journal;

    @BeforeEach
    void startStandIns() throws Exception {
        workstation = new Workstation(home);
        workstation.require("curl");
        journal = Files.createFile(home.resolve("journal"));
        central = new PublisherApi(journal);
        Path programs = workstation.emptyDirectory("bin");
        for (String tool : List.of("docker", "helm", "gh")) {
            writeProgram(programs.resolve(tool), TOOL);
        }
        writeProgram(programs.resolve("sleep"), "#!/bin/sh\n");
        workstation.run(home, "mkdir files; touch files/{maven.zip,pinfold-1.2.3.{tgz,tar.gz},pinfold_1.2.3_all.deb}");

        workstation.set("PATH", programs + ":" + System.getenv("PATH"));
        workstation.set("no_proxy", "127.0.0.1");
        workstation.set("ENGINE", "docker");
        workstation.set("MAVEN_UPLOAD_URL", central.uploadUrl());
        workstation.set("MAVEN_TOKEN", PublisherApi.TOKEN);
        workstation.set("GH_TOKEN", "token");
        workstation.set("REGISTRY", "registry.invalid/team");
        workstation.set("REGISTRY_USER", "user");
        workstation.set("REGISTRY_PASSWORD", "password");
    }

    @AfterEach
    void stopStandIns() throws IOException {
        if (central != null) {
            central.close();
            workstation.close();
        }
    }

    @Test
    void centralValidatesFirstAndPublishesLast() throws Exception {
        String output = upload("").result();

        assertEquals(COMPLETE, takeSteps());
        assertFalse(output.contains(PublisherApi.TOKEN), output);
    }

    @Test
    void urlCannotMakeCentralPublishEarly() throws Exception {
        upload("MAVEN_UPLOAD_URL=$MAVEN_UPLOAD_URL?publishingType=AUTOMATIC").result();

        assertEquals(COMPLETE, takeSteps());
    }

    @Test
    void transientErrorDoesNotEndTheWait() throws Exception {
        central.inject(Fault.ONE_GATEWAY_ERROR);

        upload("").result();

        assertEquals(COMPLETE, takeSteps());
    }

    @Test
    void rejectedBundleStopsTheReleaseWithTheReason() throws Exception {
        central.inject(Fault.INVALID_BUNDLE);

        assertFails("", "Missing signature");

        assertEquals("PENDING, FAILED", takeSteps());
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker push", "helm push", "gh create"})
    void failedStepDropsTheBundleAndASecondRunCompletesTheRelease(String step) throws Exception {
        assertFails("FAILING='" + step + "'", step + " failed");
        assertEquals(COMPLETE.substring(0, COMPLETE.indexOf(step)) + "DROPPED", takeSteps());

        upload("").result();

        assertEquals(
                step.equals("gh create") ? COMPLETE.replace("gh create", "gh upload, gh edit") : COMPLETE, takeSteps());
    }

    @Test
    void runFailsUntilCentralHasPublished() throws Exception {
        central.inject(Fault.REFUSED_PUBLISHING);
        assertFails("", "did not confirm");
        central.inject(Fault.FAILED_PUBLISHING);
        assertFails("", "rejected");
        central.inject(Fault.NONE);

        upload("").result();

        assertTrue(takeSteps().endsWith("PUBLISHED"));
    }

    @Test
    void publishedVersionIsNotUploadedAgain() throws Exception {
        upload("").result();
        assertEquals(COMPLETE, takeSteps());

        upload("").result();

        assertEquals("docker push, helm push, gh upload, gh edit", takeSteps());
    }

    @Test
    void wrongTokenStopsTheRelease() throws Exception {
        assertFails("MAVEN_TOKEN=user:password", "the form of MAVEN_TOKEN");

        assertEquals("", takeSteps());
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker.io/team", "index.docker.io/team", "registry.hub.docker.com/team", "team"})
    void dockerHubIsRefusedBeforeAnyUpload(String registry) throws Exception {
        assertFails("REGISTRY=" + registry, "is on Docker Hub");

        assertEquals("", takeSteps());
    }

    @Test
    void partsWithoutSecretsAreSkipped() throws Exception {
        upload("MAVEN_TOKEN= GH_TOKEN= REGISTRY_PASSWORD=").result();
        assertEquals("", takeSteps());

        upload("MAVEN_TOKEN= GH_TOKEN= REGISTRY=localhost:5000").result();
        assertEquals("docker push, helm push", takeSteps());
    }

    private Command upload(String variables) throws IOException {
        return workstation.start(home, variables + " '" + Workstation.PROJECT + "/tools/release/upload' v1.2.3 files");
    }

    private void assertFails(String variables, String message) throws Exception {
        Command upload = upload(variables);

        assertEquals(1, upload.exitCode(), upload::toString);
        assertTrue(upload.output().contains(message), upload::toString);
    }

    /** {@return the steps that the stand-ins have seen since the last call} */
    private String takeSteps() throws IOException {
        String steps = String.join(", ", Files.readAllLines(journal));
        Files.writeString(journal, "");
        return steps;
    }

    private static void writeProgram(Path file, String text) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }
}
