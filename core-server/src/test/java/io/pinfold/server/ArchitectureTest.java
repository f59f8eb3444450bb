package io.pinfold.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.pinfold.server.tree.Limit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which packages of the server and its engine may depend on each other. */
@Tag("slow")
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.pinfold.server");

    @Test
    void packagesDependOnLowerOnes() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("server")
                .definedBy("io.pinfold.server")
                .layer("recovery")
                .definedBy("io.pinfold.server.recovery..")
                .layer("learner")
                .definedBy("io.pinfold.server.learner..")
                .layer("migration")
                .definedBy("io.pinfold.server.migration..")
                .layer("move")
                .definedBy("io.pinfold.server.move..")
                .layer("admin")
                .definedBy("io.pinfold.server.admin..")
                .layer("config")
                .definedBy("io.pinfold.server.config..")
                .layer("transport")
                .definedBy("io.pinfold.server.transport..")
                .layer("engine")
                .definedBy("io.pinfold.server.engine..")
                .layer("consensus")
                .definedBy("io.pinfold.server.consensus..")
                .layer("tree")
                .definedBy("io.pinfold.server.tree..")
                .layer("watch")
                .definedBy("io.pinfold.server.watch..")
                .layer("storage")
                .definedBy("io.pinfold.server.storage..")
                .whereLayer("server")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("recovery")
                .mayOnlyBeAccessedByLayers("server", "migration")
                .whereLayer("learner")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("move")
                .mayOnlyBeAccessedByLayers("server", "transport", "learner", "migration")
                .whereLayer("migration")
                .mayOnlyBeAccessedByLayers("server", "learner")
                .whereLayer("admin")
                .mayOnlyBeAccessedByLayers("server")
                .whereLayer("config")
                .mayOnlyBeAccessedByLayers("server")
                .whereLayer("transport")
                .mayOnlyBeAccessedByLayers("server")
                .whereLayer("engine")
                .mayOnlyBeAccessedByLayers("server", "admin", "transport", "recovery", "learner", "move")
                .whereLayer("watch")
                .mayOnlyBeAccessedByLayers("engine")
                .whereLayer("storage")
                .mayOnlyBeAccessedByLayers(
                        "server",
                        "admin",
                        "migration",
                        "transport",
                        "recovery",
                        "engine",
                        "consensus",
                        "learner",
                        "move")
                .whereLayer("consensus")
                .mayOnlyBeAccessedByLayers(
                        "server", "admin", "transport", "recovery", "engine", "learner", "move", "migration")
                .whereLayer("tree")
                .mayOnlyBeAccessedByLayers("server", "admin", "migration", "recovery", "engine", "learner")
                .ignoreDependency(resideInAPackage("..transport"), equivalentTo(Limit.class)) // it enforces some
                .check(CLASSES);
    }

    @Test
    void serverNamesNoClassOfTheMigration() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..learner", "..migration")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("..learner", "..migration")
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.pinfold.server.(*)..").should().beFreeOfCycles().check(CLASSES);
        slices().matching("io.pinfold.server.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void nothingIsSharedThroughStaticsOrMonitors() {
        noFields().that().areStatic().should().notBeFinal().check(CLASSES);
        noMethods().should().haveModifier(JavaModifier.SYNCHRONIZED).check(CLASSES);
    }
}
