package io.pinfold.rules;

import static io.pinfold.rules.Repository.ROOT;

import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The techniques that depend on behaviour which the JDK, a library or the operating system does not promise. */
enum Guess {
    READS_A_STACK("StackWalker|getStackTrace\\(|getAllStackTraces|getThreadInfo|dumpAllThreads"),
    CALLS_SET_ACCESSIBLE("etAccessible\\(|makeAccessible|privateLookupIn"),
    READS_BYTECODE("\\.asm\\.|java\\.lang\\.classfile"),
    READS_PROC("\"/proc"),
    MATCHES_A_FOREIGN_MESSAGE(
            "(getMessage\\(\\)\\)?|\\bmessage|getTransactionName\\(\\)\\)?)(\\s*\\.toLowerCase\\([^)]*\\))?\\s*"
                    + "\\.(contains|startsWith|endsWith|matches|indexOf)\\(|\\.matcher\\([^;]*getMessage\\("),
    CATCHES_OUT_OF_MEMORY("(catch \\([^)]*|instanceof |case )(OutOfMemoryError|VirtualMachineError)"),
    EXTENDS_COMPLETABLE_FUTURE("class \\w+(<[^>]*>)?\\s+extends (Completable|PoolSafe|Callback)Future<");

    private final Pattern code;

    Guess(String code) {
        this.code = Pattern.compile(code);
    }

    /** {@return the names of the product's files that use this technique} */
    SortedSet<String> files() {
        SortedSet<String> names = new TreeSet<>();
        for (Path source : Repository.javaSources()) {
            boolean isProduct = !source.startsWith(ROOT.resolve("checks"))
                    && source.toString().replace('\\', '/').contains("/src/main/");
            if (isProduct && code.matcher(Repository.read(source)).find()) {
                names.add(source.getFileName().toString().replace(".java", ""));
            }
        }
        return names;
    }
}
