package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import java.util.ArrayList;
import java.util.List;

class ProducerMarkTest {
    @SimulatedTest
    void znodeIsReplacedBeforeItsVersionOverflows(PinfoldClient client) {
        QueueContext context = new QueueContext(client, new OwnLayout("/queue"), Acl.OPEN);
        client.create(context.layout().producers(), null, CreateOptions.PERSISTENT.withParents());
        ProducerMark mark = new ProducerMark(context, 2);
        List<Integer> versions = new ArrayList<>();

        for (int i = 0; i < 7; i++) {
            client.multi(mark.next());
            mark.counted();
            versions.add(client.get(mark.path()).version());
        }

        assertEquals(List.of(0, 1, 2, 0, 1, 2, 0), versions);
        assertEquals(
                List.of(ZnodePath.name(mark.path())),
                client.children(context.layout().producers()));
    }
}
