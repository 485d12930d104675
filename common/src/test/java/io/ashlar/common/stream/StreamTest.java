package io.ashlar.common.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Nobody may take a stream for good that is not what was written. */
class StreamTest {
    private static final int BLOCK = 4096;
    private static final StreamHeader HEADER =
            new StreamHeader(
                    new UUID(1, 2),
                    1_766_000_000_000L,
                    64 * BLOCK,
                    512,
                    "db",
                    new StreamHeader.Snapshot(new UUID(3, 4), "tuesday"),
                    Optional.of(new StreamHeader.Snapshot(new UUID(5, 6), "monday")));

    private static Payload block(int seed) {
        byte[] block = new byte[BLOCK];
        new SplittableRandom(seed).nextBytes(block);
        return Payload.of(block);
    }

    private static byte[] small() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StreamWriter writer = StreamWriter.begin(out, HEADER);
        writer.data(BLOCK, block(1));
        writer.zeros(8 * BLOCK, 2 * BLOCK);
        writer.end();
        return out.toByteArray();
    }

    private static List<StreamRecord> read(byte[] stream) throws IOException {
        StreamReader reader = StreamReader.open(new ByteArrayInputStream(stream));
        assertThat(reader.header()).isEqualTo(HEADER);
        List<StreamRecord> records = new ArrayList<>();
        do {
            records.add(reader.next());
        } while (!(records.getLast() instanceof StreamRecord.End));
        return records;
    }

    @Test
    void whatWasWrittenIsRead() throws IOException {
        assertThat(read(small()))
                .containsExactly(
                        new StreamRecord.Data(BLOCK, block(1)),
                        new StreamRecord.Zeros(8 * BLOCK, 2 * BLOCK),
                        new StreamRecord.End());
    }

    @Test
    void aStreamThatEndsAnywhereBeforeItsEndIsRefused() throws IOException {
        byte[] stream = small();
        for (int length = 0; length < stream.length; length++) {
            byte[] cut = Arrays.copyOf(stream, length);
            assertThatThrownBy(() -> read(cut))
                    .as("%s of %s bytes", length, stream.length)
                    .isInstanceOf(EOFException.class);
        }
    }

    @Test
    void aStreamWithAnyBitFlippedIsRefused() throws IOException {
        byte[] stream = small();
        for (int bit = 0; bit < 8 * stream.length; bit++) {
            stream[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> read(stream))
                    .as("bit %s", bit)
                    .isInstanceOfAny(WireFormatException.class, EOFException.class);
            stream[bit / 8] ^= (byte) (1 << bit % 8);
        }
    }

    /** A record that is gone leaves no other damaged. */
    @Test
    void aStreamWithoutOneOfItsRecordsIsRefused() throws IOException {
        byte[] stream = small();
        int zeros = stream.length - 2 * RecordHead.BYTES - 64;
        ByteArrayOutputStream without = new ByteArrayOutputStream();
        without.write(stream, 0, zeros);
        without.write(stream, zeros + RecordHead.BYTES, RecordHead.BYTES + 64);
        assertThatThrownBy(() -> read(without.toByteArray()))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("missing");
    }

    /** Who was interrupted has the same stream in the end as who was not. */
    @Test
    void aStreamIsContinuedAfterItsLastWholeRecord() throws IOException {
        byte[] stream = small();
        for (int length = 300; length < stream.length; length += 97) {
            StreamReader part =
                    StreamReader.open(new ByteArrayInputStream(Arrays.copyOf(stream, length)));
            assertThatThrownBy(
                            () -> {
                                while (!(part.next() instanceof StreamRecord.End)) {}
                            })
                    .isInstanceOf(EOFException.class);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            out.write(stream, 0, (int) part.streamBytes());
            StreamWriter writer = StreamWriter.resume(out, part);
            if (writer.position() == 0) {
                writer.data(BLOCK, block(1));
            }
            if (writer.position() <= 8 * BLOCK) {
                writer.zeros(8 * BLOCK, 2 * BLOCK);
            }
            writer.end();
            assertThat(out.toByteArray()).isEqualTo(stream);
        }
    }

    @Test
    void whatDoesNotFollowOrLiesBeyondTheVolumeIsRefused() throws IOException {
        StreamWriter writer = StreamWriter.begin(new ByteArrayOutputStream(), HEADER);
        writer.zeros(8 * BLOCK, BLOCK);
        assertThatThrownBy(() -> writer.data(8 * BLOCK, block(1)))
                .isInstanceOf(WireFormatException.class);
        assertThatThrownBy(() -> writer.zeros(63 * BLOCK, 2 * BLOCK))
                .isInstanceOf(WireFormatException.class);
        assertThatThrownBy(() -> writer.zeros(20 * BLOCK, 100))
                .isInstanceOf(WireFormatException.class);
    }

    /** Protects files that lie in archives: this is version 1, byte for byte. */
    @Test
    void theFormatStaysAsItIs() throws IOException {
        byte[] stream = small();
        assertThat(HexFormat.of().formatHex(stream, 0, RecordHead.BYTES))
                .startsWith("4153485801000000" + "00".repeat(16) + "0000005c");
        assertThat(stream).hasSize(RecordHead.BYTES * 4 + 0x5c + BLOCK + 64);
        assertThat(Crc32c.of(stream, 0, stream.length)).isEqualTo(1_781_084_167);
    }
}
