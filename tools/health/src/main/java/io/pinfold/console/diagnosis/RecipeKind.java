package io.pinfold.console.diagnosis;

import io.pinfold.framework.PlaceNames;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Which recipe uses a znode, as the names of its children tell. */
public enum RecipeKind {
    LOCK("lock"),
    READ_WRITE_LOCK("read-write lock"),
    ELECTION("election"),
    SEMAPHORE("semaphore"),
    QUEUE("queue");

    private static final Map<RecipeKind, List<PlaceNames>> PLACES = Map.of(
            LOCK, List.of(new PlaceNames("lock-")),
            READ_WRITE_LOCK, List.of(new PlaceNames("__READ__"), new PlaceNames("__WRIT__")),
            ELECTION, List.of(new PlaceNames("latch-")));

    private final String text;

    RecipeKind(String text) {
        this.text = text;
    }

    /** {@return the recipes that use a znode with these children; several if they do so by mistake} */
    public static Set<RecipeKind> of(Collection<String> names) {
        if (names.contains("leases") && names.contains("locks")) {
            return EnumSet.of(SEMAPHORE);
        }
        if (names.contains("items") && names.contains("claims")) {
            return EnumSet.of(QUEUE);
        }
        Set<RecipeKind> kinds = EnumSet.noneOf(RecipeKind.class);
        for (String name : names) {
            for (RecipeKind kind : values()) {
                if (kind.isPlace(name)) {
                    kinds.add(kind);
                }
            }
        }
        return kinds;
    }

    /** {@return how the znodes of those who hold or wait are called: readers before writers} */
    public List<PlaceNames> places() {
        return PLACES.getOrDefault(this, List.of());
    }

    /** {@return whether somebody who holds or waits has a znode with this name} */
    public boolean isPlace(String name) {
        for (PlaceNames marker : places()) {
            if (marker.sequence(name).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** {@return whether a znode with this name may be a place of any recipe} */
    public static boolean isAnyPlace(String name) {
        for (RecipeKind kind : values()) {
            if (kind.isPlace(name)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String toString() {
        return text;
    }
}
