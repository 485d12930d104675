package io.ashlar.replication.transport.frames;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.transport.Note;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.junit.jupiter.api.Test;

/** Which bytes of a body the stream's own checksum covers. */
class PeerFrameTest {
    private static final int HEAD_BYTES = 8;
    private static final int SELF_CHECKED_BYTES = 32;
    private static final int SELF_CHECKED_AT = 8;

    /** A number, and behind it what has checksums of its own. */
    private record Payloads() implements PeerMessage {
        @Override
        public int type() {
            return Note.TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeLong(7).writeZero(SELF_CHECKED_BYTES);
        }

        @Override
        public int selfCheckedBytes() {
            return SELF_CHECKED_BYTES;
        }
    }

    private static ByteBuf frame() {
        ByteBuf frame = PeerFrame.ofMessage(UnpooledByteBufAllocator.DEFAULT, new Payloads(), 64);
        PeerFrame.stamp(frame, 0);
        return frame;
    }

    private static boolean isIntact(ByteBuf frame) {
        int summed = PeerFrame.bodyBytes(frame) - PeerFrame.selfCheckedBytes(frame);
        return PeerFrame.bodyCrc(frame) == PeerFrame.crc(frame, PeerFrame.HEADER_BYTES, summed);
    }

    /** Protects what has no checksum of its own; the rest is its receiver's to compare. */
    @Test
    void allButWhatChecksItselfIsSummed() {
        ByteBuf frame = frame();
        assertThat(PeerFrame.bodyBytes(frame)).isEqualTo(HEAD_BYTES + SELF_CHECKED_BYTES);
        assertThat(isIntact(frame)).isTrue();
        frame.setByte(PeerFrame.HEADER_BYTES + HEAD_BYTES, 1);
        assertThat(isIntact(frame)).isTrue();
        frame.setByte(PeerFrame.HEADER_BYTES + HEAD_BYTES - 1, 1);
        assertThat(isIntact(frame)).isFalse();
        frame.release();
    }

    /** Protects from a peer that claims more than there is. */
    @Test
    void noMoreThanTheBodyChecksItself() {
        ByteBuf frame = frame();
        frame.setInt(SELF_CHECKED_AT, HEAD_BYTES + SELF_CHECKED_BYTES + 1);
        PeerFrame.stamp(frame, 0); // its header is right otherwise
        assertThatThrownBy(() -> PeerFrame.checkHeader(frame, 0, 1024))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("41 checked bytes in 40");
        frame.release();
    }
}
