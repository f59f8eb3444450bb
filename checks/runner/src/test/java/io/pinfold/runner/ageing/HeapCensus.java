package io.pinfold.runner.ageing;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Counts the objects that are strongly reachable from some roots. Each counts for the last field of a Pinfold class on the
 * shortest path to it, so a growing map appears under its own name even if it holds only strings. The static fields of
 * those classes are followed too.
 */
final class HeapCensus {
    private static final String PINFOLD = "io.pinfold.";
    /** The module's pom.xml opens these packages. Objects of other libraries are counted, but not entered. */
    private static final Set<String> CONTAINERS =
            Set.of("java.util", "java.util.concurrent", "java.util.concurrent.atomic");

    /** @param name the name for what it refers to; empty to keep that of the referring object */
    private record Edge(Field field, String name) {}

    private record Visit(Object object, String holder) {}

    private final Pattern opaque;
    private final Map<Class<?>, List<Edge>> edges = new HashMap<>();

    /** Creates a census that does not enter the classes whose names match the pattern. */
    HeapCensus(Pattern opaque) {
        this.opaque = opaque;
    }

    Map<String, Integer> count(Object... roots) throws IllegalAccessException {
        Map<String, Integer> counts = new HashMap<>();
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Queue<Visit> visits = new ArrayDeque<>(List.of(new Visit(roots, "the application")));
        while (!visits.isEmpty()) {
            Visit visit = visits.remove();
            if (visit.object == null || !seen.add(visit.object)) {
                continue;
            }
            counts.merge(visit.holder, 1, Integer::sum);
            if (visit.object instanceof Object[] elements) {
                for (Object element : elements) {
                    if (element != null) {
                        counts.merge(visit.holder, 1, Integer::sum); // a list also grows by repeating one object
                        visits.add(new Visit(element, visit.holder));
                    }
                }
            }
            for (Edge edge : edges.computeIfAbsent(visit.object.getClass(), this::edgesOf)) {
                visits.add(new Visit(edge.field.get(visit.object), edge.name.isEmpty() ? visit.holder : edge.name));
            }
        }
        return counts;
    }

    private List<Edge> edgesOf(Class<?> type) {
        List<Edge> found = new ArrayList<>();
        for (Class<?> level = type;
                level != null && !opaque.matcher(level.getName()).matches();
                level = level.getSuperclass()) {
            boolean isOurs = level.getName().startsWith(PINFOLD);
            if (!isOurs && !CONTAINERS.contains(level.getPackageName())) {
                continue;
            }
            String owner = level.getName().substring(level.getName().lastIndexOf('.') + 1);
            for (Field field : level.getDeclaredFields()) {
                if (!field.getType().isPrimitive() && (isOurs || !Modifier.isStatic(field.getModifiers()))) {
                    field.setAccessible(true);
                    found.add(new Edge(field, isOurs && !level.isHidden() ? owner + "." + field.getName() : ""));
                }
            }
        }
        return found;
    }
}
