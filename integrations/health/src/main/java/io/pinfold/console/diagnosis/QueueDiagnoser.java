package io.pinfold.console.diagnosis;

import io.pinfold.client.PinfoldClient;
import io.pinfold.queue.format.BlockedKeys;
import io.pinfold.queue.format.Item;
import java.util.List;
import java.util.Map;

/**
 * Finds out what is the matter with a queue, and puts it where it is told to. Confined to the thread that asks.
 *
 * @param facts where the numbers go
 * @param seats where the claims go
 * @param faults where goes what is wrong
 */
record QueueDiagnoser(
        PinfoldClient client, String path, Map<String, String> facts, List<Participant> seats, List<String> faults) {
    /** Asking for the leader's time would be a write, so the clock of this machine decides which items are delayed. */
    Diagnosis examine() {
        QueueZnodes queue = new QueueZnodes(client, path);
        List<Item> items = queue.items();
        List<Participant> claims = queue.claims();
        int deadLetters = queue.deadLetters().size();
        long nowMillis = System.currentTimeMillis();
        long delayed = QueueZnodes.countDelayed(items.stream(), nowMillis);
        seats.addAll(claims);
        facts.put("items", String.valueOf(items.size()));
        facts.put("delayed", String.valueOf(delayed));
        facts.put("dead letters", String.valueOf(deadLetters));
        items.stream()
                .findFirst()
                .flatMap(queue::putTime)
                .ifPresent(oldest -> facts.put(Diagnosis.OLDEST_ITEM, String.valueOf(oldest)));
        if (queue.isPaused()) {
            faults.add("the queue is paused: consumers receive no items until it is resumed");
        } else if (claims.isEmpty()) {
            examineDueItems(items, items.size() - delayed, nowMillis);
        }
        if (deadLetters > 0) {
            faults.add(PathDiagnoser.counted(deadLetters, "item is", "items are") + " in the dead-letter queue");
        }
        return new Diagnosis(
                path,
                "queue",
                PathDiagnoser.counted(items.size(), "item", "items") + ", "
                        + PathDiagnoser.counted(claims.size(), "claim", "claims"),
                facts,
                seats,
                faults,
                List.of());
    }

    private void examineDueItems(List<Item> items, long due, long nowMillis) {
        BlockedKeys keys = new BlockedKeys(nowMillis);
        items.forEach(item -> keys.add(item, item.due()));
        long behindDelay = items.stream().filter(keys::isBlocked).count();
        if (behindDelay > 0) {
            facts.put("behind a delay", String.valueOf(behindDelay));
        }
        if (due > behindDelay) {
            faults.add("items are due but none is claimed: no consumer is running, or none has claimed one yet");
        }
    }
}
