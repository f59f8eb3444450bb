package io.pinfold.runner.threads;

import static com.tngtech.archunit.core.domain.JavaModifier.ABSTRACT;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static com.tngtech.archunit.core.domain.JavaModifier.SYNTHETIC;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.pinfold.client.Blocking;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares {@link BlockingCalls} with the API, so that a new recipe or method cannot be left out of {@link CallerThreadsTest}. */
@Tag("slow")
class BlockingCallsTest {
    private final JavaClass table = new ClassFileImporter().importClass(BlockingCalls.class);

    @Test
    void tableHasEveryPublicMethodThatBlocks() throws IOException {
        Set<String> api = publicTypes();
        JavaClasses product = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages(
                        Stream.concat(api.stream(), Stream.of("io.pinfold.framework.*", "io.pinfold.internal.*"))
                                .map(type -> type.substring(0, type.lastIndexOf('.')))
                                .collect(toSet()));

        List<JavaMethod> blocking = api.stream()
                .map(product::get)
                .filter(type -> !type.isAnnotatedWith(FunctionalInterface.class)) // the application implements these
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> method.getModifiers().contains(PUBLIC))
                .filter(method -> !method.getModifiers().contains(SYNTHETIC))
                .filter(BlockingCallsTest::blocks)
                .toList();

        assertThat(blocking).extracting(JavaMethod::getName).contains("withLock", "incrementAndGet", "ack");
        assertThat(blocking.stream().filter(method -> !isCalled(method)).map(JavaMethod::getFullName))
                .as("blocking methods that BlockingCalls does not call")
                .isEmpty();
    }

    /** {@code ApiTest} ensures that {@code api.txt} lists every public type. */
    private static Set<String> publicTypes() throws IOException {
        Set<String> types = new HashSet<>(Set.of(PinfoldClient.class.getName()));
        try (DirectoryStream<Path> modules = Files.newDirectoryStream(Path.of("../.."), "recipes-*")) {
            for (Path module : modules) {
                Files.readAllLines(module.resolve("api.txt")).stream()
                        .filter(line -> line.startsWith("io.pinfold.") && !line.contains(".micrometer."))
                        .forEach(line -> types.add(line.substring(0, line.indexOf(':'))));
            }
        }
        return types;
    }

    private static boolean blocks(JavaMethod method) {
        if (method.getThrowsClause().containsType(InterruptedException.class)) {
            return true;
        }
        Stream<JavaMethod> bodies = method.getModifiers().contains(ABSTRACT)
                ? method.getOwner().getAllSubclasses().stream()
                        .flatMap(type -> type.getMethods().stream())
                        .filter(candidate -> candidate.getName().equals(method.getName()))
                : Stream.of(method);
        return bodies.anyMatch(body -> reachesBlocking(body, new HashSet<>()));
    }

    /** Lambdas do not count, because most of them run later in another thread. */
    private static boolean reachesBlocking(JavaMethod method, Set<JavaMethod> seen) {
        if (method.getOwner().isEquivalentTo(Blocking.class)) {
            return method.getName().startsWith("get");
        }
        return seen.add(method)
                && method.getMethodCallsFromSelf().stream()
                        .filter(call -> !call.isDeclaredInLambda())
                        .flatMap(call -> call.getTarget().resolveMember().stream())
                        .anyMatch(target -> reachesBlocking(target, seen));
    }

    /** A call through an interface counts only for the classes that the table uses. */
    private boolean isCalled(JavaMethod method) {
        JavaClass owner = method.getOwner();
        List<JavaAccess<?>> accesses = List.copyOf(table.getAccessesFromSelf());
        return accesses.stream()
                        .anyMatch(access -> access.getTargetOwner().getName().equals(owner.getName()))
                && accesses.stream()
                        .anyMatch(access -> access.getTarget() instanceof CodeUnitAccessTarget target
                                && owner.isAssignableTo(target.getOwner().getName())
                                && target.getName().equals(method.getName())
                                && names(target.getRawParameterTypes()).equals(names(method.getRawParameterTypes())));
    }

    private static List<String> names(List<JavaClass> types) {
        return types.stream().map(JavaClass::getName).toList();
    }
}
