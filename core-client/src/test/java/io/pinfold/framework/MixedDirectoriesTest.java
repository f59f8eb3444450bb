package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MixedDirectoriesTest {
    private static final PlaceNames NAMES = new PlaceNames("lock-");

    private final FakeClient client = new FakeClient();
    private final MixedDirectories mixed = MixedDirectories.of(client);

    @Test
    void freeLockAmongManyOtherChildrenNeedsOneListingFromItsSecondUse() {
        client.listsPartially = true;
        for (int i = 0; i < 20; i++) {
            client.put("/q/order-", 0);
        }
        Contention first = enter();
        client.answerAll();
        first.result().join().orElseThrow().close();
        client.answerAll();

        Contention second = enter();
        assertEquals(List.of("create /q/_c_guid2-lock-", "children /q"), client.asked());
        client.answerNext();
        client.answerNext();

        assertTrue(second.result().isDone());
    }

    @Test
    void directoryIsMixedWhileItsOtherChildrenCanFillAWindow() {
        mixed.update("/q", placeAmong(SharedListings.WINDOW - 1), NAMES);
        mixed.update("/other", placeAmong(SharedListings.WINDOW), NAMES);
        assertTrue(mixed.contains("/q"));

        mixed.update("/q", placeAmong(SharedListings.WINDOW - 2), NAMES);
        assertFalse(mixed.contains("/q"));
    }

    @Test
    void oldDirectoriesAreForgotten() {
        PlaceListing listing = placeAmong(SharedListings.WINDOW);

        IntStream.rangeClosed(0, 10_000).forEach(i -> mixed.update("/" + i, listing, NAMES));

        assertFalse(mixed.contains("/0"));
        assertTrue(mixed.contains("/10000"));
    }

    private Contention enter() {
        return Contention.enter(client, PlaceTerms.exclusive("/q", NAMES));
    }

    private static PlaceListing placeAmong(int others) {
        Stream<String> orders = IntStream.range(0, others).mapToObj(i -> "order-" + i);
        return new PlaceListing(
                Stream.concat(orders, Stream.of("lock-0000000001")).toList());
    }
}
