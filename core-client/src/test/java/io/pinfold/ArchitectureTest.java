package io.pinfold;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaModifier.FINAL;
import static com.tngtech.archunit.core.domain.JavaModifier.STATIC;
import static com.tngtech.archunit.core.domain.JavaModifier.SYNCHRONIZED;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.netty.channel.ChannelHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks on the compiled classes which packages of this module may depend on each other, and which APIs each package
 * may use.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ArchitectureTest {
    private static final String VALUES = "io.pinfold";
    private static final String WIRE = "io.pinfold.wire";
    private static final String SESSION = "io.pinfold.client.session";
    private static final String NET = "io.pinfold.client.net";
    private static final String CORE = "io.pinfold.internal.core";
    private static final String NETTY = "io.pinfold.netty";
    private static final String TLS = "io.pinfold.tls";
    private static final String LIVE_TLS = "io.pinfold.tls.netty";
    private static final String TLS_MANAGERS = "io.pinfold.tls.internal";
    private static final String CLIENT = "io.pinfold.client";
    private static final String METERS = "io.pinfold.client.micrometer";
    private static final String JMX = "io.pinfold.client.jmx";
    private static final String KERBEROS = "io.pinfold.kerberos";
    private static final String FRAMEWORK = "io.pinfold.framework";
    private static final String INTERNAL = "io.pinfold.internal";
    private static final String RUNNER = "io.pinfold.internal.lease";
    private static final String SHUTDOWN = "io.pinfold.internal.shutdown";
    private static final String JFR = "io.pinfold.internal.jfr";
    private static final String TEXT = "io.pinfold.internal.text";
    private static final String EVIDENCE = "io.pinfold.evidence";
    private static final String MISTAKES = "io.pinfold.mistakes";
    private static final String ANNOTATIONS = "org.jspecify.annotations";

    /** The APIs that packages without input and output, threads, clocks and randomness must not use. */
    private static final String[] OUTSIDE_WORLD = {
        "io.netty..", "java.net..", "java.nio.channels..", "java.nio.file..", "java.util.concurrent..", "java.time.."
    };

    private static final Set<String> OUTSIDE_CLASSES = Set.of(
            "java.lang.Thread",
            "java.lang.ThreadLocal",
            "java.lang.Process",
            "java.lang.ProcessBuilder",
            "java.lang.Runtime",
            "java.io.File",
            "java.util.Date",
            "java.util.Random",
            "java.util.SplittableRandom",
            "java.util.Timer",
            "java.util.UUID",
            "java.security.SecureRandom");

    private static final Set<String> OUTSIDE_METHODS =
            Set.of("nanoTime", "currentTimeMillis", "getenv", "getProperty", "identityHashCode", "random");

    private JavaClasses classes;

    @BeforeAll
    void readTheCompiledClasses() throws Exception {
        var place = Stat.class.getProtectionDomain().getCodeSource().getLocation();
        classes = new ClassFileImporter().importUrl(place).that(resideInAPackage("io.pinfold.."));
    }

    @Test
    void valuesDependOnNothing() {
        classes()
                .that()
                .resideInAPackage(VALUES)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage("java..", VALUES, ANNOTATIONS))
                .because("every other package uses the values")
                .check(classes);
    }

    @Test
    void evidenceDependsOnTheJdkAlone() {
        classes()
                .that()
                .resideInAPackage(EVIDENCE)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage("java..", EVIDENCE, ANNOTATIONS))
                .because("every module judges with it")
                .check(classes);
    }

    @Test
    void theWireDependsOnValuesAndTheJdkAlone() {
        classes()
                .that()
                .resideInAPackage(WIRE)
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage("java.lang..", "java.util..", "java.nio..", VALUES, WIRE, ANNOTATIONS))
                .because("client, server and simulation share these bytes")
                .check(classes);
    }

    @Test
    void wireAndSessionUseNoInputOutputOrThreads() {
        noClasses()
                .that()
                .resideInAnyPackage(WIRE, SESSION)
                .should()
                .dependOnClassesThat(resideInAnyPackage(OUTSIDE_WORLD).or(isOneOf(OUTSIDE_CLASSES)))
                .because("the simulation replays them: pass time, bytes and randomness as arguments")
                .check(classes);
    }

    @Test
    void wireAndSessionReadNoClockOrEnvironment() {
        noClasses()
                .that()
                .resideInAnyPackage(WIRE, SESSION)
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "it reads something from the JVM that differs between runs",
                        call -> isOutside(call.getTarget())))
                .because("the simulation replays them: pass the time and the settings as arguments")
                .check(classes);
    }

    /** Netty asks each handler for its methods; a native image has only those that this file names. */
    @Test
    void nativeImageMetadataNamesEveryNettyHandler() throws Exception {
        String file = "META-INF/native-image/io.pinfold/pinfold-core-client/reflect-config.json";
        String metadata =
                Files.readString(Path.of(Stat.class.getResource("/" + file).toURI()));

        assertEquals(
                classes.stream()
                        .filter(type -> ChannelHandler.class.isAssignableFrom(type.reflect()))
                        .map(JavaClass::getName)
                        .collect(Collectors.toSet()),
                Pattern.compile("\"name\": \"(.*)\"")
                        .matcher(metadata)
                        .results()
                        .map(name -> name.group(1))
                        .collect(Collectors.toSet()));
    }

    @Test
    void dependenciesPointFromTheFrameworkToTheValues() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .withOptionalLayers(true)
                .layer("runner")
                .definedBy(RUNNER)
                .layer("jfr")
                .definedBy(JFR)
                .whereLayer("jfr")
                .mayNotAccessAnyLayer()
                .layer("text")
                .definedBy(TEXT)
                .whereLayer("text")
                .mayNotAccessAnyLayer()
                .layer("shutdown")
                .definedBy(SHUTDOWN)
                .layer("framework")
                .definedBy(FRAMEWORK)
                .layer("internal")
                .definedBy(INTERNAL)
                .layer("meters")
                .definedBy(METERS, JMX)
                .layer("client")
                .definedBy(CLIENT)
                .layer("core")
                .definedBy(CORE)
                .layer("kerberos")
                .definedBy(KERBEROS)
                .layer("net")
                .definedBy(NET)
                .layer("netty")
                .definedBy(NETTY)
                .layer("tls")
                .definedBy(TLS)
                .layer("live tls")
                .definedBy(LIVE_TLS)
                .layer("tls managers")
                .definedBy(TLS_MANAGERS)
                .whereLayer("tls managers")
                .mayOnlyBeAccessedByLayers("tls", "live tls")
                .layer("session")
                .definedBy(SESSION)
                .layer("wire")
                .definedBy(WIRE)
                .layer("mistakes")
                .definedBy(MISTAKES)
                .layer("values")
                .definedBy(VALUES)
                .whereLayer("runner")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("framework")
                .mayOnlyBeAccessedByLayers("runner")
                .whereLayer("shutdown")
                .mayOnlyBeAccessedByLayers("runner", "framework", "client")
                .whereLayer("internal")
                .mayOnlyBeAccessedByLayers("framework")
                .whereLayer("meters")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("client")
                .mayOnlyBeAccessedByLayers("runner", "framework", "internal", "meters")
                .whereLayer("mistakes")
                .mayOnlyBeAccessedByLayers("client", "framework", "internal", "shutdown")
                .whereLayer("core")
                .mayOnlyBeAccessedByLayers("client", "internal", "framework", "runner")
                .whereLayer("kerberos")
                .mayOnlyBeAccessedByLayers("client")
                .whereLayer("net")
                .mayOnlyBeAccessedByLayers("client")
                .whereLayer("netty")
                .mayOnlyBeAccessedByLayers("net", "live tls")
                .whereLayer("tls")
                .mayOnlyBeAccessedByLayers("client", "net", "live tls")
                .whereLayer("live tls")
                .mayOnlyBeAccessedByLayers("net")
                .whereLayer("session")
                .mayOnlyBeAccessedByLayers("client", "kerberos", "net")
                .whereLayer("wire")
                .mayOnlyBeAccessedByLayers("client", "net", "session")
                .check(classes);
    }

    @Test
    void theClientKnowsNothingOfLeasedWork() {
        noClasses()
                .that()
                .resideInAPackage(CLIENT)
                .should()
                .dependOnClassesThat(resideInAnyPackage(SHUTDOWN, MISTAKES)
                        .and(DescribedPredicate.not(isOneOf(Set.of(
                                SHUTDOWN + ".Shutdown",
                                SHUTDOWN + ".Shutdown$Client",
                                SHUTDOWN + ".ShutdownHook",
                                MISTAKES + ".MistakeLog")))))
                .because("the client only ends its session, and Shutdown decides when")
                .check(classes);
    }

    @Test
    void everyPackageBelongsToALayer() {
        classes()
                .should()
                .resideInAnyPackage(
                        VALUES,
                        WIRE,
                        SESSION,
                        NET,
                        NETTY,
                        TLS,
                        LIVE_TLS,
                        TLS_MANAGERS,
                        CLIENT,
                        KERBEROS,
                        METERS,
                        JMX,
                        FRAMEWORK,
                        INTERNAL,
                        CORE,
                        RUNNER,
                        SHUTDOWN,
                        JFR,
                        TEXT,
                        EVIDENCE,
                        MISTAKES)
                .because("a new package needs a layer in this test")
                .check(classes);
    }

    @Test
    void packagesFormNoCycles() {
        slices().matching("io.(**)").should().beFreeOfCycles().check(classes);
    }

    @Test
    void noMethodIsSynchronized() {
        methods()
                .should()
                .notHaveModifier(SYNCHRONIZED)
                .because(
                        "waiting for a monitor cannot be interrupted or timed: use a ReentrantLock, or confine the state to one thread")
                .check(classes);
    }

    @Test
    void staticFieldsAreFinal() {
        fields().that()
                .haveModifier(STATIC)
                .should()
                .haveModifier(FINAL)
                .because("mutable state belongs to an object with an owner")
                .check(classes);
    }

    private static DescribedPredicate<JavaClass> isOneOf(Set<String> names) {
        return DescribedPredicate.describe("are one of " + names, type -> names.contains(type.getName()));
    }

    private static boolean isOutside(AccessTarget target) {
        String owner = target.getOwner().getName();
        return (owner.equals("java.lang.System") || owner.equals("java.lang.Math"))
                && OUTSIDE_METHODS.contains(target.getName());
    }
}
