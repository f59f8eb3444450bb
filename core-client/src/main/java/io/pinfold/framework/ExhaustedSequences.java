package io.pinfold.framework;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Ranks the places that were created after the sequence counter of their directory had reached its end. Apache
 * ZooKeeper's counter stays at {@link Integer#MAX_VALUE}. It repeats that number, and gives negative ones to creations
 * that overlap, so these numbers say nothing about the order of creation.
 *
 * <p>Each such place therefore ranks itself behind all others. That is safe because of any two, the younger one always
 * sees the older one. But both may see each other, and would deadlock if they waited. Stateless.
 */
final class ExhaustedSequences {
    private ExhaustedSequences() {}

    static boolean isExhausted(PlaceNames names, String name) {
        int sequence = names.sequence(name).orElse(0);
        return sequence < 0 || sequence == Integer.MAX_VALUE;
    }

    /**
     * {@return the standing of a place with such a number; empty if it would have to wait while there is another one}
     *
     * @param children the names of all children, including {@code own}
     */
    static Optional<Ranking.Standing> judge(
            PlaceNames names, Ranking ranking, String own, Collection<String> children) {
        // A ranking may also count places with other markers, such as those of readers, writers and kazoo.
        Pattern exhausted = Pattern.compile(
                "(" + Integer.MAX_VALUE + "|(?<=[-_]|" + Pattern.quote(names.marker()) + ")-\\d{9,10})$");
        String last = exhausted.matcher(own).replaceFirst(Integer.toString(Integer.MAX_VALUE));
        String earlier = Integer.toString(Integer.MAX_VALUE - 1);
        List<String> renumbered = children.stream()
                .map(name -> name.equals(own) ? last : exhausted.matcher(name).replaceFirst(earlier))
                .toList();
        Ranking.Standing standing = ranking.judge(last, renumbered);
        boolean isOnlyOne = children.stream().filter(exhausted.asPredicate()).count() == 1;
        return standing.isHeld() || isOnlyOne ? Optional.of(standing) : Optional.empty();
    }
}
