package io.pinfold.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/** The examples of the page on containers, so that the tests run what the reader runs. */
final class Manual {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```\\w+\\R(.*?)^ *```");

    private Manual() {}

    /** {@return the first code block that contains a text} */
    static String block(String text) throws IOException {
        return block(page(), text);
    }

    /** {@return the first code block of the page on security that contains a text} */
    static String securityBlock(String text) throws IOException {
        return block(Files.readString(Sandbox.PROJECT.resolve("docs/security.md")), text);
    }

    private static String block(String page, String text) {
        return BLOCK.matcher(page)
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    /** {@return the first command in the prose that begins with a text} */
    static String command(String beginning) throws IOException {
        String page = page();
        int start = page.indexOf("`" + beginning) + 1;
        if (start == 0) {
            throw new AssertionError("No command on the page begins with " + beginning);
        }
        return page.substring(start, page.indexOf('`', start));
    }

    /** {@return the commands that apply the ConfigMap and scale the StatefulSet} */
    static String resize(int members) throws IOException {
        return block("--replicas=5").replace("=5", "=" + members);
    }

    private static String page() throws IOException {
        return Files.readString(Sandbox.PROJECT.resolve("docs/operations/containers.md"));
    }
}
