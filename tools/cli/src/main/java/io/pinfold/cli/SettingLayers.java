package io.pinfold.cli;

import io.pinfold.cli.PublishedKeys.Source;
import io.pinfold.internal.text.PropertyKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Merges the files and the command line of {@code pinfold publish}, of which a later one overrides the earlier ones. Confined to the thread
 * that runs the command.
 */
final class SettingLayers {
    private static final String FIRST_INDEX = "[0]";

    private final NavigableMap<String, String> values = new TreeMap<>();
    /** The names of the lists whose first element is in a file, such as {@code admins} for {@code admins[0]}. */
    private final SortedSet<String> lists = new TreeSet<>();

    private final List<Source> sources = new ArrayList<>();

    /** Adds a file. As in Spring, its lists replace the earlier ones as a whole, whether they have indexes or are one value with commas. */
    void addFile(String name, Map<String, String> settings) {
        Set<String> own = new HashSet<>();
        for (String key : settings.keySet()) {
            if (lists.contains(key)) {
                removeList(key);
            }
            own.addAll(listsThatBeginWith(key));
        }
        own.forEach(this::removeList);
        lists.addAll(own);
        add(name, settings);
    }

    /** Adds the settings of the command line, each of which overrides only its own key. */
    void addArguments(Map<String, String> settings) {
        if (!settings.isEmpty()) {
            add("", settings);
        }
    }

    private void add(String name, Map<String, String> settings) {
        values.putAll(settings);
        sources.add(new Source(name, List.copyOf(settings.keySet())));
    }

    private static List<String> listsThatBeginWith(String key) {
        List<String> names = new ArrayList<>();
        int end = 0;
        for (String part : PropertyKey.bracketedParts(key)) {
            int start = key.indexOf(part, end);
            if (part.equals(FIRST_INDEX)) {
                names.add(key.substring(0, start));
            }
            end = start + part.length();
        }
        return names;
    }

    /** Indexes that do not count from 0 without a gap, such as {@code [0]} and {@code [404]}, are the keys of a map, which Spring merges. */
    private void removeList(String list) {
        SortedMap<String, String> elements =
                values.subMap(list + '[', list + '\\'); // The backslash follows the bracket.
        Set<String> indexes = elements.keySet().stream()
                .map(key -> key.substring(list.length(), Math.max(key.indexOf(']', list.length()) + 1, list.length())))
                .collect(Collectors.toSet());
        if (IntStream.range(0, indexes.size()).allMatch(index -> indexes.contains("[" + index + "]"))) {
            elements.clear();
            values.remove(list);
            lists.subSet(list + '[', list + '\\').clear();
            lists.remove(list);
        }
    }

    NavigableMap<String, String> values() {
        return Collections.unmodifiableNavigableMap(values);
    }

    /** {@return the names of the lists that the files define as a whole} */
    SortedSet<String> lists() {
        return Collections.unmodifiableSortedSet(lists);
    }

    /** {@return the keys of all sources, including the elements of lists that were replaced} */
    Set<String> mentionedKeys() {
        return new PublishedKeys(sources).keys();
    }

    PublishedKeys published() {
        return new PublishedKeys(sources.stream()
                .map(source -> new Source(
                        source.name(),
                        source.keys().stream().filter(values::containsKey).toList()))
                .toList());
    }
}
