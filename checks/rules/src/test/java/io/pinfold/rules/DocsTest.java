package io.pinfold.rules;

import static io.pinfold.rules.Repository.ROOT;
import static io.pinfold.rules.Repository.read;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.cli.Main;
import io.pinfold.samples.Sample;
import io.pinfold.wire.OpCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** What the documents say is so: tests exist, code compiles, commands are known, links lead somewhere. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DocsTest {
    private static final Pattern TEST_NAME = Pattern.compile("`([A-Z]\\w*Test)(?:\\.(\\w+))?`");
    private static final Pattern CODE = Pattern.compile("`([A-Za-z][\\w-]*)(\\.\\w+)?`");
    private static final Pattern LINK = Pattern.compile("]\\(([^)#: ]*)(?:#([^)]*))?\\)");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w+)\\R(.*?)^ *```");

    /** Coordinates in a line of text, or in XML. */
    private static final Pattern ARTIFACT =
            Pattern.compile("(?:io\\.pinfold:|<artifactId>)(pinfold-[a-z-]+)(?::|</artifactId>\\s+<version>)([^<`']+)");

    /** Commands of the documents that are not {@code ./pinfold}; each was tried by hand. */
    private static final Set<String> OTHER_COMMANDS = Set.of(
            "mvn verify",
            "mvn -q install -Dmaven.test.skip=true",
            ".ci/run",
            "mvn spotless:apply",
            "mvn clean test spotless:check -P errorprone,benchmarks -Dtest=",
            "mvn -P mutants test-compile pitest:mutationCoverage",
            "mvn test -pl recipes-locks -am",
            "mvn test -pl samples -am -Dtest=",
            "checks/benchmarks/run",
            "tools/release/run",
            "mvn test -P long -pl checks/simulator -am -Dtest=EnsembleSimulationTest",
            "git clone",
            // PrintedProceduresTest runs these.
            "printf %016X 2000000 | basenc --base16 -d | ./pinfold set",
            "printf 'db/password=%s\\n' \"$PASSWORD\" | sed",
            "echo srvr | nc 127.0.0.1 2181",
            "curl -s http://127.0.0.1:8080/readyz",
            "mvn -P packages -DskipTests package -pl tools/packaging -am",
            "apt install ./pinfold.deb",
            "systemctl enable --now pinfold",
            "docker compose up -d",
            "docker build -t pinfold",
            "docker run",
            "helm install pinfold",
            "values=$(helm get values pinfold",
            "helm template pinfold",
            "kubectl create secret generic pinfold-logins",
            "kubectl delete pvc data-pinfold-",
            "kubectl exec pinfold-0",
            "kubectl patch statefulset pinfold",
            "kubectl scale statefulset pinfold",
            "tar xzf pinfold-",
            "touch /var/lib/pinfold/accept-loss-from-",
            "kill -TERM",
            // NodeScenario runs these.
            "(umask 077; pod cat",
            "./pinfold backup --verify monday.backup && pod rm",
            "kubectl cp monday.backup",
            "kubectl delete pod",
            "kubectl delete pvc -l app=pinfold",
            "kubectl get configmap pinfold",
            "kubectl wait --for=delete",
            "pod pinfold",
            "pod sh -c",
            "pod() {",
            // SecretChangeTest and ChartTest run these.
            "(umask 077; openssl rand -hex 32",
            "(echo; cat new-secret) >> peer-secret",
            "cp new-secret peer-secret",
            "(umask 077; kubectl get secret pinfold-members",
            "kubectl create secret generic pinfold-members");

    /** {@code TutorialTest} carries out the code of these pages. */
    private static final Set<String> TUTORIAL = Set.of("getting-started.md", "testing.md", "spring-boot.md");

    /** The pages that are checked like those in {@code docs}. */
    private static final List<String> OUTSIDE_THE_MANUAL = List.of(
            "README.md",
            "CHANGELOG.md",
            "SECURITY.md",
            "checks/README.md",
            "checks/defects.md",
            "checks/simulator/README.md",
            "core-client/README.md",
            "core-engine/README.md",
            "integrations/health/README.md",
            "samples/README.md",
            "tools/release/README.md");

    /** The pages that describe the code by the names of its classes. */
    private static final List<String> ARCHITECTURE = List.of(
            "docs/architecture.md",
            "checks/README.md",
            "core-client/README.md",
            "core-engine/README.md",
            "integrations/health/README.md");

    private List<Path> documents = List.of();
    private final List<Path> sources = Repository.javaSources();

    @BeforeAll
    void findFiles() throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
            documents = Stream.concat(
                            OUTSIDE_THE_MANUAL.stream().map(ROOT::resolve),
                            files.filter(file -> file.toString().endsWith(".md")))
                    .toList();
        }
    }

    @Test
    void compatibilityKnowsEveryOperation() throws IOException {
        Set<Integer> told = Files.readAllLines(ROOT.resolve("docs/compatibility.md")).stream()
                .filter(line -> line.matches("\\| -?\\d.*"))
                .flatMap(line -> Arrays.stream(line.split("\\|", -1)[1].trim().split(", ")))
                .map(Integer::valueOf)
                .collect(Collectors.toSet());

        assertEquals(Arrays.stream(OpCode.values()).map(OpCode::number).collect(Collectors.toSet()), told);
    }

    @ParameterizedTest
    @ValueSource(strings = {"docs/guarantees.md", "docs/guarantees-reference.md"})
    void everyGuaranteeNamesATestThatRunsForEachCommit(String page) throws IOException {
        List<String> rows = Files.readAllLines(ROOT.resolve(page)).stream()
                .filter(line -> line.startsWith("|") && !line.startsWith("|--") && !line.startsWith("| Guarantee"))
                .toList();

        assertFalse(rows.isEmpty());
        assertAll(rows.stream()
                .map(row -> () -> assertTrue(
                        TEST_NAME
                                .matcher(row)
                                .results()
                                .anyMatch(test ->
                                        test.group(2) != null && runsForEachCommit(test.group(1), test.group(2))),
                        "No test that runs for each commit is behind: " + row)));
    }

    private boolean runsForEachCommit(String testClass, String method) {
        return sources.stream()
                .filter(source -> source.endsWith(testClass + ".java"))
                .map(source -> read(source))
                .filter(code -> code.contains(" " + method + "("))
                .map(code -> tagsOf(code, testClass, method))
                .anyMatch(tags -> !tags.contains("extended") && (!tags.contains("long") || tags.contains("safety")));
    }

    /** {@return the tags of the class and the method} No semicolon separates an annotation from its declaration. */
    private static Set<String> tagsOf(String code, String testClass, String method) {
        return Pattern.compile("@Tag\\(\"(\\w+)\"\\)(?=[^;]*?\\b(class " + testClass + "|" + method + ")\\b)")
                .matcher(code)
                .results()
                .map(tag -> tag.group(1))
                .collect(Collectors.toSet());
    }

    @Test
    void everyHistoricDefectIsRuledOutOrTested() throws IOException {
        List<String> rows = Files.readAllLines(ROOT.resolve("checks/defects.md")).stream()
                .filter(line -> line.startsWith("| ") && Character.isDigit(line.charAt(2)))
                .toList();

        assertFalse(rows.isEmpty());
        assertAll(rows.stream()
                .map(row -> () -> assertTrue(
                        row.contains("ruled out by `") || row.contains("tested by `"), "Neither is said in: " + row)));
        assertAll(CODE.matcher(String.join("\n", rows))
                .results()
                .map(name ->
                        () -> assertTrue(isInSources(name.group(1), name.group(2)), "There is no " + name.group())));
    }

    /** {@return whether there is a script, a class, or a method or constant of one} */
    private boolean isInSources(String name, String member) {
        if (".script".equals(member)) {
            return Files.exists(
                    ROOT.resolve("core-engine/src/test/resources/io/pinfold/server/consensus/" + name + member));
        }
        String declared = member == null ? "\\b(class|record|enum) " + name : "\\b" + member.substring(1) + "\\b";
        return sources.stream()
                .filter(source -> source.getFileName().toString().equals(name + ".java"))
                .anyMatch(source ->
                        Pattern.compile(declared).matcher(read(source)).find());
    }

    @Test
    void testsThatTheDocumentsNameExist() {
        assertAll(documents.stream()
                .flatMap(document -> TEST_NAME
                        .matcher(read(document))
                        .results()
                        .map(name -> () -> assertTrue(
                                exists(name.group(1), name.group(2)),
                                ROOT.relativize(document) + " names " + name.group() + ", which does not exist"))));
    }

    @Test
    void testsThatOtherTestsNameExist() {
        assertAll(sources.stream()
                .flatMap(source -> Pattern.compile("\\{@code ([A-Z]\\w*Test)}")
                        .matcher(read(source))
                        .results()
                        .map(name -> () -> assertTrue(
                                exists(name.group(1), null), source.getFileName() + " names " + name.group(1)))));
    }

    @Test
    void classesThatTheArchitectureNamesExist() {
        Set<String> names = sources.stream()
                .map(source -> source.getFileName().toString().replace(".java", ""))
                .collect(Collectors.toSet());
        Pattern className = Pattern.compile("`([A-Z][a-z]\\w*)(\\.\\w+)?`");

        assertAll(ARCHITECTURE.stream()
                .flatMap(page -> className.matcher(read(ROOT.resolve(page))).results())
                .map(name -> () -> assertTrue(names.contains(name.group(1)), "There is no class " + name.group(1))));
    }

    @Test
    @Tag("slow")
    void javaInTheDocumentsIsPartOfCompiledSources() {
        List<String> compiled =
                sources.stream().map(source -> squeeze(read(source))).toList();

        assertAll(blocks("java")
                .map(block -> () -> assertTrue(
                        compiled.stream().anyMatch(source -> source.contains(squeeze(block.text()))),
                        block.document() + " has code that is in no source file:\n" + block.text())));
    }

    /** {@code TutorialTest} and {@code ReleaseTest}, which take minutes, cannot read these pages otherwise. */
    @Test
    void codeBlocksOfExecutedPagesNameTheirLanguage() {
        assertAll(Stream.concat(
                        TUTORIAL.stream(), Stream.of("contributing.md", "../README.md", "../tools/release/README.md"))
                .map(name -> () -> {
                    String page = read(ROOT.resolve("docs").resolve(name));
                    assertEquals(
                            page.lines()
                                    .filter(line -> line.strip().startsWith("```"))
                                    .count(),
                            2
                                    * Pattern.compile("\\R\\R *```\\w")
                                            .matcher(page)
                                            .results()
                                            .count(),
                            name + " has a code block without a language, or without an empty line before it");
                }));
    }

    @Test
    void artifactsThatTheDocumentsNameExist() {
        String modules = read(ROOT.resolve("integrations/bom/pom.xml"));
        String build = read(ROOT.resolve("pom.xml"));

        assertAll(documents.stream()
                .flatMap(document -> ARTIFACT.matcher(read(document))
                        .results()
                        .map(artifact -> () -> assertTrue(
                                modules.contains("<artifactId>" + artifact.group(1) + "</artifactId>")
                                        && build.contains("<revision>" + artifact.group(2) + "</revision>"),
                                ROOT.relativize(document) + " names " + artifact.group() + ", which does not exist"))));
    }

    /** The sample has no parent, so that users can copy it. */
    @Test
    void quarkusSampleUsesThisVersion() {
        String version = read(ROOT.resolve("pom.xml")).replaceFirst("(?s).*?<revision>(.*?)</revision>.*", "$1");

        assertTrue(
                read(ROOT.resolve("samples/quarkus/pom.xml")).contains("<pinfold.version>" + version + "<"),
                "Set pinfold.version in samples/quarkus/pom.xml to " + version);
    }

    @Test
    @Tag("slow")
    void commandsInTheDocumentsAreKnown() {
        assertAll(blocks("sh")
                .flatMap(block -> block.text().lines().map(line -> new Block(block.document(), line)))
                .map(line -> line.text().replaceFirst("\\s+[#>] .*", "").trim())
                .filter(line -> !line.isEmpty())
                .map(line -> () -> assertTrue(isKnown(line), "Nobody knows this command: " + line)));
    }

    @Test
    void samplesThatTheDocumentsNameExist() {
        assertAll(documents.stream()
                .flatMap(document -> Pattern.compile("pinfold sample ([a-z-]+)")
                        .matcher(read(document))
                        .results()
                        .map(sample -> () -> assertTrue(
                                Sample.named(sample.group(1)).isPresent(), "There is no sample " + sample.group(1)))));
    }

    @Test
    void linksLeadToFilesAndHeadings() {
        assertAll(documents.stream()
                .flatMap(document -> LINK.matcher(read(document)).results().map(link -> (Executable) () -> {
                    Path target = link.group(1).isEmpty() ? document : document.resolveSibling(link.group(1));
                    String place = link.group(2);
                    assertTrue(
                            Files.exists(target) && (place == null || hasAnchor(target, place)),
                            ROOT.relativize(document) + " links to " + link.group() + ", which does not exist");
                })));
    }

    private static boolean hasAnchor(Path document, String anchor) {
        return headings(document).contains(anchor) || read(document).contains("<a id=\"" + anchor + "\">");
    }

    /** {@return the anchors that GitHub gives to the headings of a page} */
    private static Set<String> headings(Path document) {
        return read(document)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("#+ ", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    private Stream<Block> blocks(String language) {
        return documents.stream()
                .filter(document -> !TUTORIAL.contains(document.getFileName().toString()))
                .flatMap(document -> BLOCK.matcher(read(document))
                        .results()
                        .filter(block -> block.group(1).equals(language))
                        .map(block -> new Block(document.getFileName().toString(), block.group(2))));
    }

    private boolean exists(String testClass, String method) {
        Pattern declaration = Pattern.compile("(\\bvoid|<DynamicTest>) " + method + "\\(");
        return sources.stream()
                .filter(source -> source.getFileName().toString().equals(testClass + ".java"))
                .anyMatch(source ->
                        method == null || declaration.matcher(read(source)).find());
    }

    private static boolean isKnown(String line) {
        if (OTHER_COMMANDS.stream().anyMatch(line::startsWith)) {
            return true;
        }
        Matcher pinfold = Pattern.compile("(?:\\w+=\\S+ )*(?:\\.|\\S+/bin)/pinfold\\b ?(.*)")
                .matcher(line);
        if (!pinfold.matches()) {
            return false;
        }
        String[] args = Arrays.stream(pinfold.group(1).split(" +"))
                .filter(arg -> !arg.isEmpty())
                .toArray(String[]::new);
        try {
            Main.commandLine().parseArgs(args);
            return true;
        } catch (CommandLine.ParameterException e) {
            return false;
        }
    }

    /** Without indentation and empty lines, in which a document and a source may differ. */
    private static String squeeze(String text) {
        return text.lines().map(String::trim).filter(line -> !line.isEmpty()).collect(Collectors.joining("\n"));
    }

    private record Block(String document, String text) {}
}
