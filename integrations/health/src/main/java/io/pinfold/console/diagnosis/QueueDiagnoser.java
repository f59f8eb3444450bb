package io.pinfold.console.diagnosis;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.QueueView;
import io.pinfold.queue.WorkQueue;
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
    Diagnosis examine() {
        QueueView view;
        try (WorkQueue<byte[]> queue = WorkQueue.at(client, path, Codec.BYTES)) {
            view = queue.inspect();
        }
        view.claims()
                .forEach(claim -> seats.add(new Participant(
                        "claim",
                        claim.consumer(),
                        claim.fencingToken(),
                        claim.since(),
                        claim.sessionId(),
                        path + "/" + RecipeLayout.CLAIMS + "/" + claim.itemId(),
                        claim.itemId())));
        facts.put("items", String.valueOf(view.size()));
        facts.put("delayed", String.valueOf(view.delayed()));
        facts.put("dead letters", String.valueOf(view.deadLetters()));
        view.oldest().ifPresent(oldest -> facts.put(Diagnosis.OLDEST_ITEM, String.valueOf(oldest)));
        if (view.isPaused()) {
            faults.add("the queue is paused: consumers receive no items until it is resumed");
        } else if (view.size() > view.delayed() && view.claims().isEmpty()) {
            examineDueItems(view);
        }
        if (view.deadLetters() > 0) {
            faults.add(PathDiagnoser.counted(view.deadLetters(), "item is", "items are") + " in the dead-letter queue");
        }
        return new Diagnosis(
                path,
                "queue",
                PathDiagnoser.counted(view.size(), "item", "items") + ", "
                        + PathDiagnoser.counted(view.claims().size(), "claim", "claims"),
                facts,
                seats,
                faults,
                List.of());
    }

    private void examineDueItems(QueueView view) {
        int behindDelay =
                view.delayed() == 0 ? 0 : new DelayedKeys(client, path).countDueItems(System.currentTimeMillis());
        if (behindDelay > 0) {
            facts.put("behind a delay", String.valueOf(behindDelay));
        }
        if (view.size() > view.delayed() + behindDelay) {
            faults.add("items are due but none is claimed: no consumer is running, or none has claimed one yet");
        }
    }
}
