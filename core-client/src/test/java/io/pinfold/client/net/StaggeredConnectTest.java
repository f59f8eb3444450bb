package io.pinfold.client.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attempts on embedded channels, which the test answers, with a clock that the test advances. */
class StaggeredConnectTest {
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final List<Channel> attempts = new ArrayList<>();
    private final RecordedEvents events = new RecordedEvents();
    private final NettyConnection connection = new NettyConnection(events);

    private StaggeredConnect start(Function<Channel, List<ChannelHandler>> handlers) {
        clock.freezeTime();
        StaggeredConnect connect = new StaggeredConnect(clock.eventLoop(), this::attempt, handlers, connection::failed);
        connection.opening(connect);
        var _ = connect.start(StaggeredConnect.MAX_ATTEMPTS);
        return connect;
    }

    private StaggeredConnect start() {
        return start(channel -> List.of(connection));
    }

    private ChannelFuture attempt(ChannelHandler handler) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline().addLast(handler);
        attempts.add(channel);
        return channel.newPromise();
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i += 100) {
            clock.advanceTimeBy(100, TimeUnit.MILLISECONDS);
            clock.runPendingTasks();
        }
    }

    private void answer(int attempt) {
        attempts.get(attempt).pipeline().fireChannelActive();
    }

    private List<Channel> open() {
        return attempts.stream().filter(Channel::isOpen).toList();
    }

    @Test
    void anotherAttemptBeginsEachSecondUpToTheLimit() {
        start();

        pass(900);
        assertEquals(1, open().size());
        pass(100);
        assertEquals(2, open().size());
        pass(60_000);
        assertEquals(StaggeredConnect.MAX_ATTEMPTS, open().size());
    }

    /** The first attempt wins on a slow link, and a later one behind a load balancer with a dead server. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void attemptThatIsAnsweredFirstIsTheOnlyOneLeft(int winner) {
        StaggeredConnect connect = start();
        pass(2_500);

        answer(winner);
        pass(60_000);

        assertTrue(connect.isOver());
        assertEquals(List.of(attempts.get(winner)), open());
        assertEquals(3, attempts.size());
        assertEquals(List.of("connected"), events.rest());
    }

    @Test
    void failureOfALaterAttemptEndsNothing() {
        StaggeredConnect connect = start();
        pass(1_000);

        var _ = attempts.get(1).close();
        pass(1_000);

        assertFalse(connect.isOver());
        assertEquals(List.of(attempts.get(0), attempts.get(2)), open());
        assertEquals(List.of(), events.rest());
    }

    @Test
    void closingTheConnectionEndsAllAttempts() {
        start();
        pass(1_000);

        connection.close();
        pass(60_000);

        assertEquals(2, attempts.size());
        assertEquals(List.of(), open());
        assertEquals(List.of(), events.rest());
    }

    @Test
    void handlersThatCannotBeCreatedEndTheConnection() {
        start(channel -> {
            throw new NoSuchMethodError("planted");
        });
        pass(1_000);

        answer(1);

        assertEquals(List.of(), open());
        assertEquals(List.of("disconnected: java.lang.NoSuchMethodError: planted"), events.rest());
    }
}
