package io.pinfold.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.pinfold.server.engine.EngineView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AnswerTest {
    private final Answer answer = new Answer(new AdminHttpServer.Member() {
        @Override
        public <T> CompletableFuture<T> ask(BiFunction<EngineView, Long, T> question) {
            return CompletableFuture.supplyAsync(() -> question.apply(null, 0L), Runnable::run);
        }
    });

    @Test
    void textAppearsInTheOrderOfTheCalls() {
        answer.add("<");
        answer.each(List.of("a", "b").iterator(), title -> {
            answer.add(title);
            answer.each(List.of("1", "2").iterator(), answer::add);
            answer.await(() -> ";", answer::add);
        });
        answer.add(">");

        assertEquals("<a12;b12;>", new String(answer.next().join(), UTF_8));
        assertTrue(answer.isComplete());
    }

    @Test
    void theNextPartIsWrittenOnlyWhenThePreviousOneHasLeft() {
        List<ChannelPromise> writes = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object part, ChannelPromise promise) {
                writes.add(promise);
            }
        });
        answer.each(Stream.generate(() -> "endless").iterator(), answer::add);

        answer.send(channel, part -> part, () -> {});
        assertEquals(1, writes.size());
        writes.get(0).setSuccess();
        assertEquals(2, writes.size());
        writes.get(1).setFailure(new IllegalStateException("the operator has gone"));

        assertEquals(2, writes.size());
        assertFalse(channel.isOpen());
    }

    @Test
    void theChannelHearsOfAStepThatFails() {
        EmbeddedChannel channel = new EmbeddedChannel();
        answer.later(() -> {
            throw new IllegalStateException("a defect");
        });

        answer.send(channel, part -> part, () -> {});

        assertThrows(CompletionException.class, channel::checkException);
    }
}
