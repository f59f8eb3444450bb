package io.pinfold.wire;

import java.util.Arrays;

/**
 * Splits a stream of bytes into frames. It reads bytes in place and copies only what is not taken at once. Memory grows with the
 * received bytes, not with the announced length. Confined to the loop of its connection.
 */
public final class FrameDecoder {
    private static final byte[] EMPTY = {};

    /** Receives whole frames. */
    @FunctionalInterface
    public interface FrameConsumer {
        /**
         * Takes a frame; the array is reused afterwards.
         *
         * @param bytes contains the frame
         * @param offset index of its first byte
         * @param length its length
         * @return whether to continue now; if not, the rest is kept for {@link FrameDecoder#resume}
         * @throws MalformedFrameException if the frame is malformed
         */
        boolean onFrame(byte[] bytes, int offset, int length) throws MalformedFrameException;

        /** {@return whether a whole frame that is there may come; if not, it is kept, too} */
        default boolean isReady() {
            return true;
        }
    }

    private int maxFrame;
    private boolean skipsLongReplies;
    /** What was received and not taken yet. */
    private byte[] kept = EMPTY;

    private byte[] bytes = EMPTY;
    private int position;
    private int end;
    /** The remaining bytes to skip of a reply that is too long. */
    private int toSkip;

    private int excessiveLength;

    /**
     * Creates a decoder for the bytes of one connection.
     *
     * @param maxFrame the length of the longest frame that is accepted
     */
    public FrameDecoder(int maxFrame) {
        this.maxFrame = maxFrame;
    }

    /**
     * Accepts longer or only shorter frames from now on.
     *
     * @param longest the length of the longest frame that is accepted
     */
    public void limit(int longest) {
        maxFrame = longest;
    }

    /**
     * From now on all frames are replies. Of one that is too long the consumer gets only the header, and the rest is skipped.
     */
    public void skipLongReplies() {
        skipsLongReplies = true;
    }

    /** {@return the length of the current or refused frame if it is too long; otherwise 0} */
    public int excessiveLength() {
        return excessiveLength;
    }

    /** Forgets all received bytes, also when a consumer calls it, and accepts no long replies. */
    public void clear() {
        kept = EMPTY;
        bytes = EMPTY;
        position = 0;
        end = 0;
        toSkip = 0;
        skipsLongReplies = false;
    }

    /** {@return whether bytes wait for the rest of their frame, or to be taken} */
    public boolean hasRest() {
        return end > position;
    }

    /** {@return how much memory is held for bytes that wait} */
    public int keptBytes() {
        return kept.length;
    }

    /**
     * Takes received bytes.
     *
     * @param received contains the bytes; may be reused afterwards
     * @param offset index of the first one
     * @param length their number
     * @param consumer gets the frames that are complete
     * @throws MalformedFrameException if a frame is too long, or the consumer refuses it
     */
    public void accept(byte[] received, int offset, int length, FrameConsumer consumer) throws MalformedFrameException {
        if (end == 0) {
            bytes = received;
            position = offset;
            end = offset + length;
        } else {
            if (kept.length < end + length) {
                kept = Arrays.copyOf(kept, Math.max(end + length, Math.min(kept.length * 2, frameEnd())));
            }
            System.arraycopy(received, offset, kept, end, length);
            bytes = kept;
            end += length;
        }
        resume(consumer);
    }

    /** {@return how much of what waits belongs to its first frame, once all of that is there} */
    private int frameEnd() {
        return end < FrameLimits.LENGTH_BYTES ? Integer.MAX_VALUE : FrameLimits.LENGTH_BYTES + intAt(kept, 0);
    }

    /**
     * Continues where the consumer stopped.
     *
     * @param consumer gets the frames that are complete
     * @throws MalformedFrameException if a frame is too long, or the consumer refuses it
     */
    public void resume(FrameConsumer consumer) throws MalformedFrameException {
        try {
            for (int length = nextLength(); length >= 0 && consumer.isReady(); length = nextLength()) {
                int announced = intAt(bytes, position);
                int start = position + FrameLimits.LENGTH_BYTES;
                position = start + length;
                toSkip = announced - length;
                excessiveLength = toSkip == 0 ? 0 : announced;
                if (!consumer.onFrame(bytes, start, length)) {
                    break;
                }
            }
        } finally {
            keep();
        }
    }

    /** {@return how much of the next frame the consumer gets; -1 while that is not there} */
    private int nextLength() throws MalformedFrameException {
        int skipped = Math.min(toSkip, end - position);
        position += skipped;
        toSkip -= skipped;
        int available = end - position - FrameLimits.LENGTH_BYTES;
        if (available < 0) {
            return -1;
        }
        int length = intAt(bytes, position);
        boolean tooLong = length > maxFrame;
        if (length < 0 || tooLong && !skipsLongReplies) {
            clear();
            excessiveLength = length;
            throw new MalformedFrameException(
                    "a frame of " + length + " bytes, where at most " + maxFrame + " are allowed");
        }
        int wanted = tooLong ? FrameLimits.REPLY_HEADER_BYTES : length;
        return available < wanted ? -1 : wanted;
    }

    private void keep() {
        int rest = end - position;
        if (rest == 0) {
            kept = EMPTY;
        } else if (bytes == kept) {
            System.arraycopy(kept, position, kept, 0, rest);
        } else {
            kept = Arrays.copyOfRange(bytes, position, end);
        }
        bytes = kept;
        position = 0;
        end = rest;
    }

    private static int intAt(byte[] bytes, int at) {
        return bytes[at] << 24 | (bytes[at + 1] & 0xff) << 16 | (bytes[at + 2] & 0xff) << 8 | bytes[at + 3] & 0xff;
    }
}
