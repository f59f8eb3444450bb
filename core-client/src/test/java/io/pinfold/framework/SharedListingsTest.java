package io.pinfold.framework;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ConnectionLostException;
import io.pinfold.ZnodePath;
import io.pinfold.internal.core.CallInternals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedListingsTest {
    private final FakeClient client = new FakeClient();
    private final SharedListings listings = SharedListings.of(client);

    @Test
    void requestsDuringAListingShareTheNextOne() {
        CompletableFuture<PlaceListing> first = listings.list("/q");
        List<CompletableFuture<PlaceListing>> late = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            late.add(listings.list("/q"));
        }
        assertEquals(List.of("children /q"), client.asked());

        client.answerNext();
        assertTrue(first.isDone());
        assertFalse(late.get(0).isDone());
        String place = client.put("/q/lock-", 1); // the next listing must contain it
        client.answerNext();

        assertEquals(List.of(), client.asked());
        late.forEach(answer -> assertSame(late.get(0).join(), answer.join()));
        assertNotSame(first.join(), late.get(0).join());
        assertTrue(late.get(0).join().contains(place.substring("/q/".length())));
    }

    @Test
    void noListingKeepsOtherThreadsOut() throws Exception {
        listUpToEach(queue(3));
        client.answerAll();

        CompletableFuture<PlaceListing> answer = CompletableFuture.supplyAsync(() -> listings.list("/q"), NEW_THREAD)
                .get(30, TimeUnit.SECONDS);
        client.answerAll();

        assertEquals(3, answer.join().size());
    }

    @Test
    void waitersOnAnOlderServerShareOneFullListing() {
        List<CompletableFuture<PlaceListing>> answers = listUpToEach(queue(100).subList(90, 95));

        client.answerNext();

        assertEquals(List.of("children /q"), client.asked());
        client.answerNext();
        answers.forEach(answer -> assertEquals(100, answer.join().size()));
    }

    @Test
    void eachWaiterGetsItsOwnWindowOnceTheServerHasReturnedOne() {
        client.listsPartially = true;
        List<String> queue = queue(100);
        List<CompletableFuture<PlaceListing>> answers = listUpToEach(queue.subList(90, 95));

        client.answerAll();

        for (int i = 0; i < answers.size(); i++) {
            assertEquals(
                    queue.subList(83 + i, 91 + i), List.copyOf(answers.get(i).join()));
            assertTrue(PlaceListing.mayOmitOlder(answers.get(i).join()));
        }
    }

    @Test
    void supportOfAnEarlierServerIsNotAssumed() {
        client.listsPartially = true;
        List<String> queue = queue(100);
        listUpToEach(queue.subList(90, 95));
        client.answerAll();

        client.listsPartially = false;
        listUpToEach(queue.subList(90, 95));
        assertEquals(List.of("children /q"), client.asked());
        client.answerNext();

        assertEquals(List.of("children /q"), client.asked());
    }

    @Test
    void manyWaitersShareOneFullListingOnAnyServer() {
        client.listsPartially = true;
        List<CompletableFuture<PlaceListing>> answers = listUpToEach(queue(1000));

        client.answerNext();

        assertEquals(List.of("children /q"), client.asked());
        client.answerNext();
        assertSame(answers.get(1).join(), answers.get(999).join());
    }

    @Test
    void newcomersShareAWindowThatContainsThemAllAndTheirPredecessors() {
        client.listsPartially = true;
        List<String> queue = queue(100);
        List<CompletableFuture<PlaceListing>> answers = IntStream.range(0, 21)
                .mapToObj(i -> listings.listUpTo("/q", CallInternals.YOUNGEST))
                .toList();

        client.answerAll();

        assertSame(answers.get(1).join(), answers.get(20).join());
        assertEquals(queue.subList(73, 100), List.copyOf(answers.get(1).join()));
    }

    @Test
    void znodeIsFoundByItsGuidInAListingOfAnyOrder() {
        PlaceListing listing = new PlaceListing(List.of("c-1", "b-2", "a-3"));

        assertEquals(
                List.of(Optional.of("a-3"), Optional.of("c-1"), Optional.of("a-3"), Optional.empty()),
                Stream.of("a-", "c-", "a-3", "d-").map(listing::find).toList());
        assertFalse(listing.contains("a-"));
    }

    private List<String> queue(int places) {
        return IntStream.range(0, places)
                .mapToObj(i -> ZnodePath.name(client.put("/q/lock-", 1)))
                .toList();
    }

    private List<CompletableFuture<PlaceListing>> listUpToEach(List<String> names) {
        return names.stream().map(name -> listings.listUpTo("/q", name)).toList();
    }

    @Test
    void failedListingFailsOnlyTheRequestsBeforeIt() {
        CompletableFuture<PlaceListing> first = listings.list("/q");
        CompletableFuture<PlaceListing> second = listings.list("/q");

        client.failNext(new ConnectionLostException("/q", "lost"));
        client.answerAll();

        assertTrue(first.isCompletedExceptionally());
        assertFalse(second.isCompletedExceptionally());
        listings.list("/other");
        assertEquals(List.of("children /other"), client.asked());
    }
}
