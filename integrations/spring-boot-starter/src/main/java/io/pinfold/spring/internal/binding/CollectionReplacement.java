package io.pinfold.spring.internal.binding;

import java.util.ArrayList;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;

/**
 * One call of a setter with a new collection or map. A setter that merges it with the old one relies on the binder to refill
 * the old one first, and only the result of the call reveals such a setter. Immutable.
 */
final class CollectionReplacement {
    private final Object original;
    private final List<Object> given;
    private final boolean hasSameSettings;

    /** Is created before the call, because the setter may add to its argument. */
    CollectionReplacement(Object original, Object argument, boolean hasSameSettings) {
        this.original = original;
        this.given = elementsOf(argument);
        this.hasSameSettings = hasSameSettings;
    }

    /**
     * {@return whether the setter has carried over old elements}
     *
     * @param stored the value of the property after the call
     * @param fresh its value in a new instance, if known, which shows what the setter adds by itself
     */
    @SuppressWarnings("ReferenceEquality")
    boolean hasMerged(@Nullable Object stored, @Nullable Object fresh) {
        List<Object> present = elementsOf(stored);
        if (stored == original || present.equals(given)) {
            return false;
        }
        if (fresh == null && hasSameSettings && present.equals(elementsOf(original))) {
            return false; // the value has not changed, and nothing shows that it should have
        }
        List<Object> expected = elementsOf(fresh);
        Set<Object> removed = new HashSet<>(elementsOf(original));
        given.forEach(removed::remove);
        expected.forEach(removed::remove);
        return present.size() > Math.max(given.size(), expected.size())
                || present.stream().anyMatch(removed::contains);
    }

    private static List<Object> elementsOf(@Nullable Object value) {
        List<Object> elements = new ArrayList<>();
        try {
            if (value instanceof Map<?, ?> map) {
                map.forEach((key, entry) -> elements.add(List.of(idOf(key), idOf(entry))));
            } else if (value instanceof Collection<?> collection) {
                collection.forEach(element -> elements.add(idOf(element)));
            }
        } catch (ConcurrentModificationException changedByTheApplication) {
            // This is no reason to reject the configuration, so the elements that were read must do.
        }
        return elements;
    }

    /** The {@code hashCode} of an element may follow a cycle, or resolve a host name. */
    private static String idOf(@Nullable Object element) {
        return BeanDefaults.isValue(element) ? String.valueOf(element) : ObjectUtils.identityToString(element);
    }
}
