package io.pinfold.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A page of the documentation, read from top to bottom. A block of code holds commands, or the sentence before it says "save this
 * as `FILE`:" or "add this to `&lt;ELEMENT&gt;`:" of the POM. A block may also quote the sample file to which its sentence links.
 */
final class Page {
    private static final Pattern BLOCK = Pattern.compile("(?m)^(.*)\\n\\n *```(\\w+)\\n((?s:.*?))^ *```");
    private static final Pattern INSTRUCTION =
            Pattern.compile("(?i)(?:save this as `([^`]+)`|add this to `<(\\w+)>`):$");

    private static final Pattern SAMPLE_FILE =
            Pattern.compile("]\\(\\.\\./((?:integrations/[\\w-]+-sample|checks/spring-6)/[^)]+)\\)");

    private record Block(String sentence, String language, String text) {}

    private final String text;
    private final Deque<Block> unread = new ArrayDeque<>();

    Page(String name) throws IOException {
        text = Files.readString(Workstation.PROJECT.resolve(name));
        // A block that follows another one has the end of that as its sentence.
        Matcher block = BLOCK.matcher(text);
        for (int from = 0; block.find(from); from = text.lastIndexOf('\n', block.end() - 1) + 1) {
            unread.add(new Block(block.group(1), block.group(2), block.group(3)));
        }
        assertEquals(text.lines().filter(line -> line.strip().startsWith("```")).count(), 2L * unread.size(), name);
    }

    /** {@return the first group of the first match in the page} */
    String find(String regex) {
        Matcher match = Pattern.compile(regex).matcher(text);
        assertTrue(match.find(), "The page has no " + regex);
        return match.group(1);
    }

    /** Writes the files that come before the next commands, each after a change. */
    void writeFiles(Path directory, UnaryOperator<String> change) throws IOException {
        while (!unread.isEmpty() && !unread.element().language().equals("sh")) {
            Block block = unread.remove();
            Matcher instruction = INSTRUCTION.matcher(block.sentence());
            assertTrue(instruction.find(), "The page does not say where this belongs:\n" + block.text());
            String content = change.apply(block.text());
            if (instruction.group(1) != null) {
                Path file = directory.resolve(instruction.group(1));
                Files.createDirectories(file.getParent());
                Files.writeString(file, content);
            } else {
                Path pom = directory.resolve("pom.xml");
                String end = "</" + instruction.group(2) + ">";
                Files.writeString(pom, Files.readString(pom).replace(end, content + end));
            }
        }
    }

    /** {@return the next block, which must hold commands} */
    String commands() {
        assertFalse(unread.isEmpty(), "The page has no more commands");
        Block block = unread.remove();
        assertEquals("sh", block.language(), block.text());
        return block.text().strip();
    }

    /** Checks that the remaining blocks are in the files of a sample, whose own tests run them. */
    void assertRestQuotesASample() throws IOException {
        assertQuotesASampleUntilCommands();
        assertAllWasRead();
    }

    /** Checks the same for the blocks before the next commands. */
    void assertQuotesASampleUntilCommands() throws IOException {
        while (!unread.isEmpty() && !unread.element().language().equals("sh")) {
            Block block = unread.remove();
            Matcher link = SAMPLE_FILE.matcher(block.sentence());
            assertTrue(link.find(), "The page does not say where this comes from:\n" + block.text());
            String source = Files.readString(Workstation.PROJECT.resolve(link.group(1)));
            assertTrue(
                    squeeze(source).contains(squeeze(block.text())),
                    link.group(1) + " does not contain:\n" + block.text());
        }
    }

    private static String squeeze(String code) {
        return code.strip().replaceAll("\\s*\\R\\s*", "\n");
    }

    void assertAllWasRead() {
        assertEquals(List.of(), List.copyOf(unread), "Nothing carries out these blocks");
    }
}
