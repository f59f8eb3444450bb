package io.pinfold.rules;

import static io.pinfold.rules.Repository.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits the length of files and of method bodies, in the sources that the static checks cover. */
@Tag("slow")
class LengthTest {
    private static final int MAX_FILE_LINES = 500;
    private static final int MAX_METHOD_LINES = 70;

    /** What is older than the limits. An entry may not grow, and it has to go once it is within its limit. */
    private static final Set<String> EXCEPTIONS = Set.of(
            "addTo in ConfigTrials.java has 159 lines",
            "addTo in LockTrials.java has 86 lines",
            "addTo in QueueTrials.java has 148 lines",
            "ConsoleTest.java has 541 lines");

    @Test
    void noNewFileOrMethodIsTooLong() throws IOException {
        Set<Path> unchecked =
                Repository.uncheckedSources().stream().map(ROOT::resolve).collect(Collectors.toSet());
        List<Path> checked = Repository.javaSources().stream()
                .filter(source -> !unchecked.contains(source))
                .toList();

        assertEquals(EXCEPTIONS, Set.copyOf(tooLong(checked)), "Split what is too long, and keep the exceptions exact");
    }

    @Test
    void onlyWhatExceedsALimitIsReported(@TempDir Path directory) throws IOException {
        String methods = "void fits() {" + "\n".repeat(69) + "} void exceeds() {" + "\n".repeat(70) + "}";
        Path fits = Files.writeString(directory.resolve("Fits.java"), "class Fits {}" + "\n".repeat(500));
        Path exceeds =
                Files.writeString(directory.resolve("Large.java"), "class Large {" + methods + "\n".repeat(361) + "}");

        assertEquals(
                List.of("Large.java has 501 lines", "exceeds in Large.java has 71 lines"),
                tooLong(List.of(fits, exceeds)));
    }

    private static List<String> tooLong(List<Path> sources) throws IOException {
        List<String> found = new ArrayList<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            JavacTask task = (JavacTask)
                    compiler.getTask(null, files, null, null, null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree unit : task.parse()) {
                Path file = Path.of(unit.getSourceFile().toUri());
                long lines = Repository.read(file).lines().count();
                if (lines > MAX_FILE_LINES) {
                    found.add(file.getFileName() + " has " + lines + " lines");
                }
                findLongMethods(unit, Trees.instance(task).getSourcePositions(), file, found);
            }
        }
        return found;
    }

    private static void findLongMethods(
            CompilationUnitTree unit, SourcePositions positions, Path file, List<String> found) {
        LineMap lineMap = unit.getLineMap();
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitMethod(MethodTree method, Void unused) {
                if (method.getBody() != null) {
                    long first = lineMap.getLineNumber(positions.getStartPosition(unit, method.getBody()));
                    long lines = lineMap.getLineNumber(positions.getEndPosition(unit, method.getBody())) - first + 1;
                    if (lines > MAX_METHOD_LINES) {
                        found.add(method.getName() + " in " + file.getFileName() + " has " + lines + " lines");
                    }
                }
                return super.visitMethod(method, null);
            }
        }.scan(unit, null);
    }
}
