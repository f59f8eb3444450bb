package io.pinfold.sample;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.testing.junit.PinfoldTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Runs the listings of {@code docs/fencing.md} on PostgreSQL and Redis, with the tokens of two holders of a lock. */
@Tag("extended")
@PinfoldTest
@Timeout(300)
class FencingPageTest {
    private static final Path PAGE = Path.of("../../docs/fencing.md");
    private static final String ACCEPTED = "(integer) 1";
    private static final String REJECTED = "(integer) 0";

    private long former;
    private long current;

    @BeforeEach
    void passTheLockOn(PinfoldClient client) throws InterruptedException {
        DistributedLock lock = DistributedLock.at(client, "/locks/stock");
        former = lock.callWithLock(Lease::fencingToken);
        current = lock.callWithLock(Lease::fencingToken);
    }

    @Test
    void postgreSqlRejectsAFormerHolder() throws IOException {
        List<String> statements = listings("sql");
        assertEquals(3, statements.size(), statements::toString);
        Database database = PostgreSql.start();
        try {
            JdbcClient jdbc = JdbcClient.create(
                    new DriverManagerDataSource(database.url(), database.user(), database.password()));
            jdbc.sql("create table stock (item text primary key, amount int)").update();
            jdbc.sql("insert into stock values ('apples', 100)").update();
            jdbc.sql(statements.get(0)).update();
            Stock stock = new Stock(jdbc, statements.get(1), statements.get(2));

            assertEquals(1, stock.write(former, 90));
            assertEquals(List.of(90), stock.read(current));
            assertEquals(0, stock.write(former, 89), "the read has stored the token");
            assertEquals(List.of(), stock.read(former));

            assertEquals(1, stock.write(current, 80), "a holder may write more than once");
            assertEquals(1, stock.write(current + 1, 70));
            assertEquals(0, stock.write(current, 79), "the write has stored the token");
            assertEquals(List.of(70), stock.read(current + 1));
        } finally {
            database.stop().run();
        }
    }

    @Test
    void redisRejectsAFormerHolder(@TempDir Path directory) throws IOException {
        try (Redis redis = startWithScript(directory)) {
            assertEquals(ACCEPTED, fencedSet(redis, former + " 90"));
            assertEquals(ACCEPTED, fencedSet(redis, Long.toString(current)));
            assertEquals(REJECTED, fencedSet(redis, former + " 89"));
            assertEquals("\"90\"", redis.cli("hget stock:apples value"));

            assertEquals(ACCEPTED, fencedSet(redis, current + " 80"), "a holder may write more than once");
            assertEquals(REJECTED, fencedSet(redis, "99 79"), "a shorter token is smaller, whatever its digits");
            assertEquals("\"80\"", redis.cli("hget stock:apples value"));
        }
    }

    /** The page's two tokens are neighbours, which a comparison of Lua's numbers would take for equal. */
    @Test
    void redisAnswersAsThePageShows(@TempDir Path directory) throws IOException {
        List<MatchResult> commands = Pattern.compile("\\$ redis-cli (.*)\\n(.*)")
                .matcher(listings("console").get(0))
                .results()
                .toList();
        assertFalse(commands.isEmpty());

        try (Redis redis = startWithScript(directory)) {
            for (MatchResult command : commands) {
                assertEquals(command.group(2), redis.cli(command.group(1)), command.group(1));
            }
        }
    }

    private static Redis startWithScript(Path directory) throws IOException {
        Files.writeString(directory.resolve("fenced-set.lua"), listings("lua").get(0));
        return Redis.start(directory);
    }

    private static String fencedSet(Redis redis, String arguments) throws IOException {
        return redis.cli("--eval fenced-set.lua stock:apples , " + arguments);
    }

    private static List<String> listings(String language) throws IOException {
        return Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(listing -> listing.group(1))
                .toList();
    }

    /** One row, and the page's statements for it. */
    private record Stock(JdbcClient jdbc, String fencedWrite, String fencedRead) {
        int write(long token, int amount) {
            return jdbc.sql(fencedWrite)
                    .params(Map.of("item", "apples", "token", token, "amount", amount))
                    .update();
        }

        List<Integer> read(long token) {
            return jdbc.sql(fencedRead)
                    .params(Map.of("item", "apples", "token", token))
                    .query((row, number) -> row.getInt("amount"))
                    .list();
        }
    }
}
