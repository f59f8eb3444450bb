package io.pinfold.internal.text;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * How the key of a setting becomes the name of a Spring property. The starter reads keys by this rule, and the command {@code publish} uses
 * it to find two keys of one property. Stateless.
 */
public final class PropertyKey {
    private record Span(int start, int end) {}

    private PropertyKey() {}

    /**
     * {@return the name of a key's property} A slash between balanced brackets belongs to the key of a map, as in {@code
     * limits[/api/orders]}, and stays. Every other slash becomes a dot.
     *
     * @param key a path relative to the root of the configuration
     */
    public static String nameOf(String key) {
        StringBuilder name = new StringBuilder(key.replace('/', '.'));
        brackets(key).forEach(span -> name.replace(span.start(), span.end(), key.substring(span.start(), span.end())));
        return name.toString();
    }

    /**
     * {@return the outermost parts of a key that are in balanced brackets, including those brackets}
     *
     * @param key a path relative to the root of the configuration
     */
    public static List<String> bracketedParts(String key) {
        return brackets(key).stream()
                .map(span -> key.substring(span.start(), span.end()))
                .toList();
    }

    private static List<Span> brackets(String key) {
        List<Span> spans = new ArrayList<>();
        Deque<Integer> open = new ArrayDeque<>();
        for (int i = 0; i < key.length(); i++) {
            if (key.charAt(i) == '[') {
                open.push(i);
            } else if (key.charAt(i) == ']' && !open.isEmpty()) {
                int start = open.pop();
                while (!spans.isEmpty() && spans.getLast().start() > start) {
                    spans.removeLast(); // it is nested in this pair
                }
                spans.add(new Span(start, i + 1));
            }
        }
        return spans;
    }
}
