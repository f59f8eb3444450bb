package io.pinfold.client.net;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Allocates the buffers of one connection without TLS. The first buffer of Netty's default allocator initializes the Flight Recorder,
 * which short programs cannot afford. Confined to the loop.
 */
final class HeapAllocator extends AbstractByteBufAllocator {
    private byte[] received = new byte[0];

    /** Netty calls this for each read. All reads share one array, because {@link NettyConnection} consumes each before the next. */
    @Override
    public ByteBuf ioBuffer(int initialCapacity) {
        if (received.length < initialCapacity) {
            received = new byte[initialCapacity];
        }
        return Unpooled.wrappedBuffer(received).clear();
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return Unpooled.buffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return Unpooled.directBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }
}
