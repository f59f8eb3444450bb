package io.pinfold.server.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A text of any length that takes bounded memory, and never holds the node loop for long. It is written in short steps, and only as fast
 * as the operator reads it. A list therefore shows what is true while it is read, not at one moment.
 *
 * <p>The text appears in the order of the calls, also if a step adds further steps. The steps run on the node loop; one thread at a time
 * takes the parts.
 */
public final class Answer {
    private static final int PART_CHARS = 32 * 1024;
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Executor SLOW_WORK = AnswerThread.create();

    private final AdminHttpServer.Member member;
    private final StringWriter text = new StringWriter();
    /** The steps that remain, the next one last. Each returns whether it has to run again. */
    private final ArrayDeque<BooleanSupplier> steps = new ArrayDeque<>();
    /** What the current step has added, which runs before all the others. */
    private final ArrayDeque<BooleanSupplier> added = new ArrayDeque<>();

    private CompletableFuture<?> awaited = CompletableFuture.completedFuture(null);

    Answer(AdminHttpServer.Member member) {
        this.member = member;
    }

    /** {@return the text itself, which only {@link #then} may write to} */
    Writer writer() {
        return text;
    }

    void add(String more) {
        then(() -> text.write(more));
    }

    /** Runs something after all that was added before. */
    void then(Runnable step) {
        if (added.isEmpty()) {
            step.run();
        } else {
            later(step);
        }
    }

    /** As {@link #then}, but the node loop may serve its clients first. */
    void later(Runnable step) {
        repeat(() -> {
            step.run();
            return false;
        });
    }

    /** Runs a short step until it returns false. */
    void repeat(BooleanSupplier step) {
        added.add(step);
    }

    /** Visits the elements of a cursor, which maps an element to the next one. Null stands for the beginning and the end. */
    <T> void each(Function<@Nullable T, @Nullable T> after, Consumer<T> visitor) {
        repeat(() -> visit(after, after.apply(null), visitor));
    }

    private <T> boolean visit(Function<@Nullable T, @Nullable T> after, @Nullable T element, Consumer<T> visitor) {
        if (element != null) {
            visitor.accept(element);
            repeat(() -> visit(after, after.apply(element), visitor));
        }
        return false;
    }

    /** Visits the elements of an iterator that tolerates changes between two of them. */
    <T> void each(Iterator<T> elements, Consumer<T> visitor) {
        each(previous -> elements.hasNext() ? elements.next() : null, visitor);
    }

    /** Computes something slow on another thread, and goes on with the result. */
    <T> void await(Supplier<T> slow, Consumer<T> step) {
        later(() -> {
            CompletableFuture<T> result = CompletableFuture.supplyAsync(slow, SLOW_WORK);
            awaited = result;
            later(() -> step.accept(result.join()));
        });
    }

    /** {@return whether the last part that was taken ends the text} */
    public boolean isComplete() {
        return steps.isEmpty() && added.isEmpty();
    }

    /** {@return the next part in UTF-8} */
    public CompletableFuture<byte[]> next() {
        if (isComplete() || text.getBuffer().length() >= PART_CHARS) {
            byte[] part = text.toString().getBytes(StandardCharsets.UTF_8);
            text.getBuffer().setLength(0);
            return CompletableFuture.completedFuture(part);
        }
        return awaited.thenCompose(done -> member.ask((view, now) -> slice())).thenCompose(Answer::next);
    }

    private Answer slice() {
        long begun = System.nanoTime();
        do {
            while (!added.isEmpty()) {
                steps.add(added.removeLast());
            }
            BooleanSupplier step = steps.removeLast();
            if (step.getAsBoolean()) {
                steps.add(step);
            }
        } while (!isComplete()
                && awaited.isDone()
                && text.getBuffer().length() < PART_CHARS
                && System.nanoTime() - begun < SLICE_NANOS);
        return this;
    }

    /**
     * Sends the remaining parts, each when the previous one has left.
     *
     * @param frame makes a message of a part
     * @param atEnd runs after the last part; after a failure, the channel's handlers get an exception instead
     */
    @SuppressWarnings("FutureReturnValueIgnored") // both callbacks handle failures
    public void send(Channel channel, Function<ByteBuf, Object> frame, Runnable atEnd) {
        next().whenComplete((part, failure) -> {
            if (failure != null) {
                channel.pipeline().fireExceptionCaught(failure);
                return;
            }
            channel.writeAndFlush(frame.apply(Unpooled.wrappedBuffer(part))).addListener(written -> {
                if (!written.isSuccess()) {
                    channel.close();
                } else if (isComplete()) {
                    atEnd.run();
                } else {
                    send(channel, frame, atEnd);
                }
            });
        });
    }
}
