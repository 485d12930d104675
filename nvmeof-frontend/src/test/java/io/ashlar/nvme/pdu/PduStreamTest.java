package io.ashlar.nvme.pdu;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.RandomSource;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.DataArea;
import io.ashlar.common.data.Payload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Any bytes give PDUs or an error, wherever a read ends. */
class PduStreamTest {
    private static final int CAPSULE_BYTES_MAX = 512;
    private static final int TRANSFER_BYTES_MAX = 1024;
    private static final int ROUNDS = 2_000;

    /** What a receiver sees, as text; data by length and contents. */
    private static final class Recorder implements PduDecoder.Receiver {
        private final List<String> seen = new ArrayList<>();
        private int begun;
        private int complete;

        @Override
        public void onFirstByte() {
            assertThat(begun).isEqualTo(complete);
            begun++;
        }

        @Override
        public void onHeader(HostPdu pdu, DataArea area) {
            assertThat(begun).isEqualTo(complete + 1);
            assertThat(area.length()).isLessThanOrEqualTo(TRANSFER_BYTES_MAX);
        }

        @Override
        public void onPdu(HostPdu pdu, DataArea area, boolean dataIntact) {
            complete++;
            Payload data = Payload.of(area.array()).slice(area.offset(), area.length());
            seen.add(pdu + " " + area.length() + " " + data.hashCode() + " " + dataIntact);
        }

        @Override
        public void onBroken(FatalError status, int information, String reason) {
            seen.add("broken: " + status + " " + information + " " + reason);
        }
    }

    private static PduDecoder decoder(Recorder recorder, boolean digests) {
        PduDecoder decoder = new PduDecoder(recorder, CAPSULE_BYTES_MAX, TRANSFER_BYTES_MAX);
        decoder.configure(digests, digests);
        return decoder;
    }

    /** A command or data for one, after section 3.6.2: header, digest, padding, data, digest. */
    private static void append(RandomSource random, ByteBuf out, boolean digests) {
        boolean isCommand = random.nextInt(2) == 0;
        int headerBytes = isCommand ? 72 : 24;
        int dataBytes = isCommand ? random.nextInt(3) * 100 : 1 + random.nextInt(1000);
        int begin = headerBytes + (digests ? 4 : 0);
        int offset = dataBytes == 0 ? 0 : begin + 4 * random.nextInt(5);
        int length = dataBytes == 0 ? begin : offset + dataBytes + (digests ? 4 : 0);
        byte[] header = bytes(random, headerBytes);
        header[0] = (byte) (isCommand ? 4 : 6);
        header[1] = (byte) (digests ? dataBytes == 0 ? 1 : 3 : 0);
        header[2] = (byte) headerBytes;
        header[3] = (byte) offset;
        for (int i = 0; i < 4; i++) {
            header[4 + i] = (byte) (length >>> 8 * i);
        }
        out.writeBytes(header);
        if (digests) {
            out.writeIntLE(Crc32c.of(header, 0, headerBytes));
        }
        if (dataBytes > 0) {
            out.writeZero(offset - begin);
            byte[] data = bytes(random, dataBytes);
            out.writeBytes(data);
            if (digests) {
                out.writeIntLE(Crc32c.of(data, 0, dataBytes));
            }
        }
    }

    private static byte[] bytes(RandomSource random, int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) random.nextInt(256);
        }
        return bytes;
    }

    /** Protects framing: where a read ends makes no difference, digests or not. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aStreamDecodesTheSameHoweverItIsCut(long seed) {
        RandomSource random = RandomSource.seeded(seed);
        boolean digests = seed % 2 == 0;
        ByteBuf stream = Unpooled.buffer();
        for (int i = 0; i < 50; i++) {
            append(random, stream, digests);
        }
        Recorder whole = new Recorder();
        decoder(whole, digests).decode(stream.duplicate());
        assertThat(whole.seen).hasSize(50).allMatch(line -> line.endsWith(" true"));
        for (int round = 0; round < 20; round++) {
            Recorder cut = new Recorder();
            PduDecoder decoder = decoder(cut, digests);
            ByteBuf rest = stream.duplicate();
            while (rest.isReadable()) {
                int next = Math.min(rest.readableBytes(), 1 + random.nextInt(100));
                decoder.decode(rest.readSlice(next));
            }
            assertThat(cut.seen).isEqualTo(whole.seen);
        }
    }

    /** Protects the node from hostile input: an error is told once, and nothing after it. */
    @ParameterizedTest
    @ValueSource(longs = {5, 6, 7, 8})
    void damagedStreamsAreValuesOrOneError(long seed) {
        RandomSource random = RandomSource.seeded(seed);
        for (int round = 0; round < ROUNDS; round++) {
            boolean digests = random.nextInt(2) == 0;
            ByteBuf stream = Unpooled.buffer();
            append(random, stream, digests);
            append(random, stream, digests);
            for (int i = random.nextInt(3); i >= 0; i--) {
                stream.setByte(random.nextInt(12), random.nextInt(256));
            }
            Recorder recorder = new Recorder();
            decoder(recorder, digests).decode(stream);
            assertThat(stream.isReadable()).isFalse();
            int broken = -1;
            for (int i = 0; i < recorder.seen.size() && broken < 0; i++) {
                broken = recorder.seen.get(i).startsWith("broken") ? i : -1;
            }
            assertThat(broken).isIn(-1, recorder.seen.size() - 1);
        }
    }
}
