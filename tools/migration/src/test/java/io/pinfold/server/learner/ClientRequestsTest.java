package io.pinfold.server.learner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.TreeListener;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class ClientRequestsTest {
    private static final long SESSION = 7;

    /** A client is sure of its locks as long as its pings are answered. */
    @Test
    void pingIsAnsweredWhenTheLeaderHasRenewedTheSession() throws Exception {
        DataTree tree = new DataTree();
        tree.apply(new Txn(1, 0, SESSION, 0, new Txn.CreateSession(5_000)), TreeListener.NONE);
        ClientRequests requests = new ClientRequests(tree);
        List<JuteWriter> answers = new ArrayList<>();
        ExecutorService joining = Executors.newSingleThreadExecutor();
        try (FakeLeader leader = new FakeLeader()) {
            Future<FakeLeader.Joined> joined = joining.submit(leader::accept);
            try (ObserverConnection connection = new ObserverConnection(
                            (host, port, millis) -> new Socket(host, port), null, "127.0.0.1", leader.port(), 9, 0);
                    LeaderRequests to = new LeaderRequests(connection, 1, Executors.newSingleThreadExecutor())) {
                requests.open(to);

                assertFalse(requests.onFrame(ping(1)));
                requests.flush(answers::add);
                assertEquals(0, answers.size());

                requests.synced();
                requests.flush(answers::add);
                assertEquals(1, answers.size());
            }
            joined.cancel(true);
        } finally {
            joining.shutdownNow();
        }
    }

    private static JuteReader ping(long seq) {
        JuteWriter frame = new JuteWriter(64);
        frame.writeByte(32);
        frame.writeLong(1);
        frame.writeByte(3);
        frame.writeLong(seq);
        frame.writeLong(1);
        frame.writeLong(SESSION);
        frame.writeInt(-2);
        frame.writeInt(0);
        return new JuteReader(frame.toByteArray());
    }
}
