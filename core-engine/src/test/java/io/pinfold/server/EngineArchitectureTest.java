package io.pinfold.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the engine may use, so that it runs unchanged in a simulation. */
@Tag("slow")
class EngineArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.pinfold.server");

    private static final String[] PURE = {
        "io.pinfold.server.engine..",
        "io.pinfold.server.consensus..",
        "io.pinfold.server.tree..",
        "io.pinfold.server.watch.."
    };

    private static final Set<String> OUTSIDE_CLASSES = Set.of(
            "java.lang.Thread",
            "java.lang.ThreadLocal",
            "java.lang.Process",
            "java.lang.ProcessBuilder",
            "java.lang.Runtime",
            "java.util.Date",
            "java.util.Random",
            "java.util.SplittableRandom",
            "java.util.Timer",
            "java.security.SecureRandom");

    private static final Set<String> STORAGE_VALUES =
            Set.of("LogEntry", "LogSlice", "ChainHash", "DiskCommand", "DiskResult");

    private static final Set<String> OUTSIDE_METHODS = Set.of(
            "nanoTime", "currentTimeMillis", "getenv", "getProperty", "identityHashCode", "random", "randomUUID");

    @Test
    void purePackagesKnowNoSocketsFilesOrThreads() {
        noClasses()
                .that()
                .resideInAnyPackage(PURE)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.netty..",
                        "java.net..",
                        "java.nio.channels..",
                        "java.nio.file..",
                        "java.io..",
                        "java.util.concurrent..",
                        "java.time..",
                        "org.slf4j..")
                .because("the engine runs unchanged in a simulation: inputs in, effects out")
                .check(CLASSES);
    }

    @Test
    void purePackagesKnowNoClocksAndNoChance() {
        noClasses()
                .that()
                .resideInAnyPackage(PURE)
                .and()
                .doNotHaveFullyQualifiedName("io.pinfold.server.tree.ZnodesByPath") // its random key has no effects
                .should()
                .dependOnClassesThat(DescribedPredicate.describe(
                        "are one of " + OUTSIDE_CLASSES, type -> OUTSIDE_CLASSES.contains(type.getName())))
                .orShould()
                .callMethodWhere(DescribedPredicate.describe(
                        "it asks the JVM for something that differs from run to run",
                        call -> isOutside(call.getTarget())))
                .because("the same inputs must give the same effects, in every process")
                .check(CLASSES);
    }

    @Test
    void engineAndConsensusKnowOnlyTheLogAndTheCommandsOfStorage() {
        noClasses()
                .that()
                .resideInAnyPackage("io.pinfold.server.engine..", "io.pinfold.server.consensus..")
                .should()
                .dependOnClassesThat(DescribedPredicate.describe(
                        "are in storage and none of " + STORAGE_VALUES,
                        type -> type.getPackageName().equals("io.pinfold.server.storage")
                                && !STORAGE_VALUES.contains(outermost(type.getBaseComponentType()))))
                .check(CLASSES);
    }

    private static String outermost(JavaClass type) {
        return type.getEnclosingClass().map(EngineArchitectureTest::outermost).orElse(type.getSimpleName());
    }

    private static boolean isOutside(AccessTarget target) {
        String owner = target.getOwner().getName();
        return Set.of("java.lang.System", "java.lang.Math", "java.util.UUID").contains(owner)
                && OUTSIDE_METHODS.contains(target.getName());
    }
}
