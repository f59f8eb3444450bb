package io.pinfold.distribution;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Makes a release with the documented command and a key of its own, and uses it. A second build of the client and the BOM must
 * give the same bytes; {@code -Dpinfold.release.rebuild=all} compares all modules.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReleaseTest {
    private static final String BOM = "pinfold-bom";
    private static final String HOME_PAGE = "https://example.invalid/pinfold";
    private static final String GIT_URL = "https://example.invalid/pinfold.git";
    private static final String DEVELOPER = "Build & Test";
    private static final String EMAIL = "test@example.invalid";
    private static final Map<String, String> CHECKSUMS =
            Map.of(".md5", "MD5", ".sha1", "SHA-1", ".sha256", "SHA-256", ".sha512", "SHA-512");

    private final String version = "1.2.3";
    private final Set<String> libraries = new TreeSet<>();
    private Workstation workstation;
    private Path sources;
    private String command;
    private Path release;

    @BeforeAll
    void release(@TempDir Path home) throws Exception {
        workstation = new Workstation(home);
        workstation.require("gpg");
        workstation.run(home, "git clone " + Workstation.GIT_URL + " pinfold");
        sources = home.resolve("pinfold");
        workstation.run(
                home,
                "mkdir -m 700 \"$GNUPGHOME\"; gpg --batch --passphrase '' --quick-generate-key " + EMAIL + " ed25519");

        Page page = new Page("tools/release/README.md");
        command = page.find("(tools/release/run .*)")
                .replace("VERSION", version)
                .replace("HOME_PAGE", HOME_PAGE)
                .replace("GIT_URL", GIT_URL)
                .replace("NAME", "'" + DEVELOPER + "'")
                .replace("ADDRESS", EMAIL)
                .replace("KEY_ID", EMAIL);
        release = sources.resolve(page.find("--output (\\S+)"));
        findLibraries();
        workstation.run(sources, command);
    }

    /** All modules are published that do not say otherwise. */
    private void findLibraries() throws Exception {
        for (String module : matches("<module>(.*)</module>", sources.resolve("pom.xml"))) {
            Path pom = sources.resolve(module).resolve("pom.xml");
            if (!value(pom, "properties/maven.deploy.skip").equals("true")) {
                libraries.add(value(pom, "artifactId"));
            }
        }
        assertTrue(libraries.remove(BOM) && libraries.contains("pinfold-recipes-locks"), libraries::toString);
    }

    @AfterAll
    void stop() throws Exception {
        if (sources != null) {
            workstation.run(sources, "gpgconf --kill all");
            workstation.close();
        }
    }

    @Test
    void repositoryHasEachArtifactWithSignatureAndChecksumsAndNothingElse() throws Exception {
        Set<Path> expected = new TreeSet<>();
        for (Path artifact : artifacts()) {
            expected.addAll(List.of(artifact, Path.of(artifact + ".asc")));
            CHECKSUMS.keySet().forEach(suffix -> expected.add(Path.of(artifact + suffix)));
        }

        assertEquals(expected, files(release));
    }

    @Test
    void checksumsMatch() throws Exception {
        for (Path artifact : artifacts()) {
            for (Map.Entry<String, String> kind : CHECKSUMS.entrySet()) {
                byte[] digest = MessageDigest.getInstance(kind.getValue()).digest(Files.readAllBytes(artifact));
                Path checksum = Path.of(artifact + kind.getKey());
                assertEquals(
                        HexFormat.of().formatHex(digest),
                        Files.readString(checksum).strip(),
                        checksum::toString);
            }
        }
    }

    @Test
    void publicKeyVerifiesEachArtifactAndNoOtherFile() throws Exception {
        Path reader = workstation.emptyDirectory("reader");
        workstation.run(reader, "gpg --output public.gpg --export " + EMAIL);
        String verify = "gpg --no-default-keyring --keyring ./public.gpg --verify '%s.asc' '%s'";

        for (Path artifact : artifacts()) {
            workstation.run(reader, verify.formatted(artifact, artifact));
        }
        Command forged = workstation.start(reader, verify.formatted(file(BOM, ".pom"), "public.gpg"));
        assertEquals(1, forged.exitCode(), forged::toString);
    }

    @Test
    void pomsAreCompleteAndStandAlone() throws Exception {
        String commit = workstation.run(sources, "git rev-parse HEAD").strip();
        for (Path pom : artifacts().stream()
                .filter(file -> file.toString().endsWith(".pom"))
                .toList()) {
            String text = Files.readString(pom).replace("${project.version}", version);
            assertAll(
                    pom.toString(),
                    () -> assertEquals(version, value(pom, "version")),
                    () -> assertFalse(value(pom, "name").isBlank()),
                    () -> assertFalse(value(pom, "description").isBlank()),
                    () -> assertEquals("Apache-2.0", value(pom, "licenses/license/name")),
                    () -> assertEquals(HOME_PAGE, value(pom, "url")),
                    () -> assertEquals("scm:git:" + GIT_URL, value(pom, "scm/connection")),
                    () -> assertEquals(GIT_URL, value(pom, "scm/url")),
                    () -> assertEquals(commit, value(pom, "scm/tag")),
                    () -> assertEquals(DEVELOPER, value(pom, "developers/developer/name")),
                    () -> assertEquals(EMAIL, value(pom, "developers/developer/email")),
                    () -> assertFalse(text.matches("(?s).*(<parent>|SNAPSHOT|\\$\\{).*"), text));
        }
    }

    @Test
    void bomManagesTheLibrariesAndNothingElse() throws Exception {
        Set<String> managed = matches("<artifactId>(.*)</artifactId>", file(BOM, ".pom"));
        managed.remove(BOM);

        assertEquals(libraries, managed);
    }

    @Test
    void librariesHaveTheirSourcesJavadocAndSbom() throws Exception {
        for (String library : libraries) {
            assertTrue(hasEntry(file(library, "-sources.jar"), "io/pinfold/.*\\.java"), library);
            assertTrue(hasEntry(file(library, "-javadoc.jar"), ".*io/pinfold/.*\\.html"), library);
            assertFalse(
                    hasEntry(file(library, "-javadoc.jar"), ".*/(SharedFuture|UserCode|RateLog|Envelope)\\.html"),
                    library);
            Set<String> components = matches("\"purl\" : \"pkg:maven/(.*)\\?", file(library, "-cyclonedx.json"));
            assertTrue(components.contains("io.pinfold/" + library + "@" + version), library);
            assertTrue(components.stream().anyMatch(name -> name.startsWith("io.netty/netty-buffer@")), library);
        }
    }

    @Test
    void applicationDependsOnAllLibrariesAndGetsALock() throws Exception {
        Path project = createProject(workstation, "Stranger", release, version, libraries);

        String output = workstation.run(project, "mvn -B compile exec:java -Dexec.mainClass=Stranger");

        assertTrue(output.matches("(?s).*held=true with \\S*/pinfold-recipes-locks-" + version + ".jar.*"), output);
        for (String library : libraries) {
            assertTrue(
                    output.matches("(?s).*Downloaded from pinfold: \\S*/" + library + "-" + version + ".jar.*"),
                    output);
        }
    }

    /** Each of the two developers has a local repository of their own, so that neither can use the other's libraries. */
    @Test
    void serviceRunsFromTheReleaseAndFromACloneOnTheServersOfTheArchive(@TempDir Path cloner, @TempDir Path downloader)
            throws Exception {
        Set<String> recipes = Set.of("pinfold-recipes-locks", "pinfold-recipes-election", "pinfold-recipes-queue");
        try (Workstation withClone = new Workstation(cloner);
                Workstation withRelease = new Workstation(downloader)) {
            withClone.run(cloner, """
                    git clone -q %s pinfold
                    (cd pinfold && mvn -q install -Dmaven.test.skip=true -P packages)
                    mkdir server
                    tar xzf pinfold/tools/packaging/target/pinfold-*.tar.gz -C server --strip-components=1
                    server/bin/pinfold prepare
                    """.formatted(Workstation.GIT_URL));
            Path launcher = cloner.resolve("server/bin/pinfold");
            String installed = value(cloner.resolve("pinfold/pom.xml"), "properties/revision");
            Path nothing = withClone.emptyDirectory("empty-repository");

            new Trial(withClone, createProject(withClone, "OrderService", nothing, installed, recipes))
                    .run(launcher, installed);
            new Trial(withRelease, createProject(withRelease, "OrderService", release, version, recipes))
                    .run(launcher, version);
        }
    }

    private static Path createProject(
            Workstation developer, String mainClass, Path repository, String version, Set<String> libraries)
            throws IOException {
        Path project = developer.emptyDirectory("stranger");
        Path template = Path.of("src/test/resources/stranger");
        String dependencies = libraries.stream()
                .map("<dependency><groupId>io.pinfold</groupId><artifactId>%s</artifactId></dependency>"::formatted)
                .collect(joining("\n"));
        Files.writeString(
                project.resolve("pom.xml"),
                Files.readString(template.resolve("pom.xml"))
                        .replace("@repository@", repository.toUri().toString())
                        .replace("@version@", version)
                        .replace("@dependencies@", dependencies));
        Path java = Files.createDirectories(project.resolve("src/main/java"));
        Files.copy(template.resolve(mainClass + ".java.txt"), java.resolve(mainClass + ".java"));
        return project;
    }

    @Test
    void secondBuildGivesTheSameBytes() throws Exception {
        boolean all = "all".equals(System.getProperty("pinfold.release.rebuild"));
        Path second = workstation.emptyDirectory("second").resolve("release");

        workstation.run(
                sources,
                "umask 077; TZ=Asia/Tokyo " + command + " --output " + second
                        + (all ? "" : " -- -pl :pinfold-core-client,:" + BOM));

        List<Path> compared = files(second).stream()
                .filter(file -> !file.toString().endsWith(".asc"))
                .toList();
        assertEquals((all ? artifacts().size() : 7) * (1 + CHECKSUMS.size()), compared.size());
        for (Path file : compared) {
            assertEquals(-1, Files.mismatch(release.resolve(second.relativize(file)), file), file::toString);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --developer '' --url ''      | missing: --url --developer
            --version 1.0.0-SNAPSHOT     | --version must be that of a release
            --scm pinfold.git            | --scm must be an http or https URL
            --email nobody               | --email must be an address
            --key other@example.invalid  | gpg cannot sign with --key other@example.invalid
            --output docs                | --output docs exists already
            --key                        | --key needs a value
            --publish                    | unknown option --publish
            """)
    void wrongOptionsAreRefused(String options, String message) throws Exception {
        assertRefused(options, message);
    }

    @Test
    void uncommittedChangesAreRefused() throws Exception {
        Files.writeString(sources.resolve("README.md"), "changed");
        try {
            assertRefused("", "changes that are not committed");
        } finally {
            workstation.run(sources, "git checkout README.md");
        }
    }

    private void assertRefused(String options, String message) throws Exception {
        Command refused = workstation.start(sources, command + " --output refused " + options);

        assertTrue(refused.exitCode() != 0 && refused.output().contains(message), refused::toString);
        assertFalse(Files.exists(sources.resolve("refused")));
    }

    private List<Path> artifacts() {
        List<Path> artifacts = new ArrayList<>(List.of(file(BOM, ".pom"), file(BOM, "-cyclonedx.json")));
        for (String library : libraries) {
            for (String suffix : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar", "-cyclonedx.json")) {
                artifacts.add(file(library, suffix));
            }
        }
        return artifacts;
    }

    private Path file(String module, String suffix) {
        return release.resolve(Path.of("io/pinfold", module, version, module + "-" + version + suffix));
    }

    private static Set<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return new TreeSet<>(all.filter(Files::isRegularFile).toList());
        }
    }

    private static boolean hasEntry(Path jar, String regex) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().anyMatch(entry -> entry.getName().matches(regex));
        }
    }

    private static Set<String> matches(String regex, Path file) throws IOException {
        return new TreeSet<>(Pattern.compile(regex)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList());
    }

    private static String value(Path pom, String path) throws Exception {
        return XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                        "/project/" + path,
                        DocumentBuilderFactory.newInstance()
                                .newDocumentBuilder()
                                .parse(pom.toFile()));
    }
}
