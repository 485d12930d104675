package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** A data structure that is being filled in: little-endian, and zero where nothing is set. */
final class Structure {
    private final byte[] bytes;
    private final ByteBuf buffer;

    Structure(int length) {
        this.bytes = new byte[length];
        this.buffer = Unpooled.wrappedBuffer(bytes);
    }

    Structure u8(int at, int value) {
        buffer.setByte(at, value);
        return this;
    }

    Structure u16(int at, int value) {
        buffer.setShortLE(at, value);
        return this;
    }

    Structure u32(int at, long value) {
        buffer.setIntLE(at, (int) value);
        return this;
    }

    Structure u64(int at, long value) {
        buffer.setLongLE(at, value);
        return this;
    }

    Structure bytes(int at, byte[] value) {
        buffer.setBytes(at, value);
        return this;
    }

    /** Space-padded ASCII; longer text is truncated. */
    Structure padded(int at, int length, String text) {
        for (int i = 0; i < length; i++) {
            bytes[at + i] = (byte) (i < text.length() ? text.charAt(i) : ' ');
        }
        return this;
    }

    /** Zero-padded UTF-8; the text must be shorter than its field. */
    Structure text(int at, String text) {
        return bytes(at, text.getBytes(StandardCharsets.UTF_8));
    }

    /** The structure must not be changed afterwards. */
    Payload done() {
        return Payload.of(bytes);
    }
}
