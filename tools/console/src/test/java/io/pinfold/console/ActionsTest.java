package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the changes of znodes mean in the words of recipes, as a real server answers. */
@Timeout(120)
@Tag("slow")
class ActionsTest {
    private static final Pattern ACTION = Pattern.compile(
            "\"name\":\"([^\"]*)\",\"verb\":\"([^\"]*)\",\"path\":\"([^\"]*)\",\"note\":\"([^\"]*)\",\"target\":\"(?!znode)");

    private static PinfoldServer server;
    private static PinfoldClient client;
    private static Person person;

    @BeforeAll
    static void start() throws Exception {
        server = LoginTest.start(LoginTest.config());
        client = PinfoldClient.connect(server.connectString());
        person = new Person(new RawHttp(server.adminAddress()));
        LoginTest.eventually(() -> !person.get("changes").body().contains("\"since\":0,"));
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    /** {@return the sentences about recipes, the oldest first; without the name where it is an address} */
    private static List<String> sentences(String path) throws IOException {
        List<String> sentences = new ArrayList<>();
        ACTION.matcher(person.get("changes?path=" + path).body())
                .results()
                .forEach(action -> sentences.add(
                        String.join(" ", action.group(1), action.group(2), action.group(3), action.group(4))
                                .strip()));
        Collections.reverse(sentences);
        return sentences;
    }

    /** Each line is a sentence, or a regular expression for it. */
    private static void awaitSentences(String path, String... lines) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> assertLinesMatch(List.of(lines), sentences(path)));
    }

    private static String place(PinfoldClient owner, String prefix, String name) {
        return owner.create(prefix, name.getBytes(UTF_8), CreateMode.EPHEMERAL_SEQUENTIAL)
                .path();
    }

    @Test
    void lockPassesFromItsHolderToTheWaiter() throws Exception {
        Lease first =
                DistributedLock.builder(client, "/orders").owner("ann").build().acquire();
        var waiting =
                DistributedLock.builder(client, "/orders").owner("bob").build().acquireAsync();
        LoginTest.eventually(() -> client.children("/orders").size() == 2);
        first.close();
        Lease second = waiting.join();
        second.close();

        awaitSentences(
                "/orders",
                "ann got /orders token " + first.fencingToken(),
                "bob waits for /orders",
                "ann released /orders",
                "bob got /orders token " + second.fencingToken(),
                "bob released /orders");
    }

    @Test
    void holderThatIsGoneBeforeAnybodyLooksHasItsName() {
        client.create("/brief", new byte[0]);
        String path = "/brief/lock-0000000001";
        client.multi(List.of(Op.create(path, "ann".getBytes(UTF_8), CreateMode.EPHEMERAL)));
        client.delete(path);

        awaitSentences("/brief", "ann got /brief token \\d+", "ann released /brief");
    }

    @Test
    void lockThatIsLostIsNotReleased() {
        client.create("/lost", new byte[0]);
        try (PinfoldClient operator = PinfoldClient.connect(server.connectString())) {
            String next;
            try (PinfoldClient ending = PinfoldClient.connect(server.connectString())) {
                place(ending, "/lost/lock-", "ann");
                place(ending, "/lost/lock-", "ann");
                next = place(client, "/lost/lock-", "bob");
            }
            operator.delete(next);
        }

        awaitSentences(
                "/lost",
                "ann got /lost token \\d+",
                "ann waits for /lost",
                "bob waits for /lost",
                "ann lost /lost its session ended",
                "ann no longer waits for /lost its session ended",
                "bob got /lost token \\d+",
                "bob lost /lost session 0x\\w+ deleted its znode");
    }

    @Test
    void readersGetTheLockTogetherWhenTheWriterLeaves() {
        client.create("/prices", new byte[0]);
        String writer = place(client, "/prices/__WRIT__", "ann");
        place(client, "/prices/__READ__", "bob");
        place(client, "/prices/__READ__", "cem");
        place(client, "/prices/__WRIT__", "dee");
        client.delete(writer);

        awaitSentences(
                "/prices",
                "ann got the write lock /prices token \\d+",
                "bob waits for the read lock /prices",
                "cem waits for the read lock /prices",
                "dee waits for the write lock /prices",
                "ann released the write lock /prices",
                "bob got the read lock /prices token \\d+",
                "cem got the read lock /prices token \\d+");
    }

    @Test
    void candidateLeadsAfterTheLeaderResigned() {
        client.create("/office", new byte[0]);
        String leader = place(client, "/office/latch-", "ann\0metadata");
        place(client, "/office/latch-", "bob");
        client.delete(leader);

        awaitSentences(
                "/office",
                "ann leads /office token \\d+",
                "bob is a candidate for /office",
                "ann resigned from /office",
                "bob leads /office token \\d+");
    }

    @Test
    void permitIsNotALock() throws Exception {
        DistributedSemaphore.builder(client, "/pool")
                .permits(2)
                .owner("ann")
                .build()
                .acquire()
                .close();

        LoginTest.eventually(() -> sentences("/pool").contains("ann released a permit of /pool"));
        List<String> sentences = sentences("/pool");
        assertEquals(
                List.of("ann got a permit of /pool"),
                sentences.stream()
                        .filter(sentence -> sentence.contains(" got "))
                        .map(sentence -> sentence.replaceFirst(" token.*", ""))
                        .toList());
    }

    @Test
    void itemsArePutReceivedAndSettled() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.builder(client, "/mail", Codec.TEXT)
                .consumer("mailer")
                .build()) {
            queue.putAll(List.of("a", "b"), PutOptions.DEFAULT);
            queue.take().ack();
            queue.take().nack(Duration.ZERO);
            queue.take().reject("no address");
            queue.deadLetters().take().moveTo(queue);
        }

        awaitSentences(
                "/mail",
                ".* put 2 items into /mail",
                "mailer received 1 item from /mail",
                "mailer acknowledged 1 item of /mail",
                "mailer received 1 item from /mail",
                "mailer gave 1 item back to /mail",
                "mailer received 1 item from /mail",
                "mailer moved 1 item to the dead letters of /mail",
                ".* received 1 item from /mail",
                ".* put 1 dead letter back into /mail");
    }

    @Test
    void storedRetryIsNeitherAnAcknowledgementNorAPut() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.builder(client, "/hooks", Codec.TEXT)
                .consumer("sender")
                .build()) {
            queue.put("a");
            var item = queue.take();
            item.nack(Duration.ofHours(1));
            item.closeAsync().join();
            awaitSentences(
                    "/hooks",
                    ".* put 1 item into /hooks",
                    "sender received 1 item from /hooks",
                    "sender stored the retry delay of 1 item in /hooks");

            queue.retryNow();
        }

        LoginTest.eventually(() -> sentences("/hooks").stream()
                .anyMatch(line -> line.endsWith("ended the retry delay of 1 item in /hooks")));
    }

    @Test
    void replacementIsShownAsARemovalAndAPut() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/reminders", Codec.TEXT)) {
            queue.replace("a", PutOptions.DEFAULT.withKey("order"));
            queue.replace("b", PutOptions.DEFAULT.withKey("order"));
            queue.cancelWaiting("order");
        }

        awaitSentences(
                "/reminders",
                ".* put 1 item into /reminders",
                ".* removed 1 item from /reminders",
                ".* put 1 item into /reminders",
                ".* removed 1 item from /reminders");
    }

    @Test
    void handOverIsKnownAlsoInALongQueue() {
        client.create("/crowd", new byte[0]);
        String holder = place(client, "/crowd/lock-", "ann");
        place(client, "/crowd/lock-", "bob");
        client.multi(IntStream.range(0, 300)
                .mapToObj(i -> Op.create("/crowd/lock-", new byte[0], CreateMode.EPHEMERAL_SEQUENTIAL))
                .toList());
        client.delete(holder);

        awaitSentences("/crowd", ">> the others wait >>", "ann released /crowd", "bob got /crowd token \\d+");
    }

    @Test
    void nextHolderIsNotNamedToThoseWhoMayNotReadItsZnode() throws Exception {
        client.create("/mixed", new byte[0]);
        try (PinfoldClient ada = PinfoldClient.connect(server.connectString())) {
            ada.addAuth("digest", "ada:secret".getBytes(UTF_8));
            String holder = place(client, "/mixed/lock-", "ann");
            String hidden = place(ada, "/mixed/lock-", "payroll");
            client.delete(holder);
            LoginTest.eventually(() -> sentences("/mixed").size() == 4);

            ada.setAcl(hidden, Acl.CREATOR_ALL, -1);

            awaitSentences("/mixed", "ann got /mixed token \\d+", "ann released /mixed");
            String answer = person.get("changes?path=/mixed").body();
            assertFalse(answer.contains("payroll"), answer);
            assertTrue(answer.contains("\"complete\":false"), answer);
        }
    }

    /** The console learns of a deletion a moment after the tree has lost the znode and its access control list. */
    @Test
    void deletedParentIsNotTakenForAMissingPermission() throws IOException {
        for (int round = 0; round < 5; round++) {
            String lock = "/swept-" + round;
            client.create(lock, new byte[0]);
            client.delete(place(client, lock + "/lock-", "ann"));
            LoginTest.eventually(() -> sentences(lock).size() == 2);

            client.delete(lock);

            String answer = person.get("changes?path=" + lock).body();
            assertTrue(answer.contains("\"complete\":true") && answer.contains("released"), answer);
        }
    }
}
