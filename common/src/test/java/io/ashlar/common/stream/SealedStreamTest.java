package io.ashlar.common.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.crypt.StreamKey;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

/** Who has a sealed stream without its key can neither read it nor change it unnoticed. */
class SealedStreamTest {
    private static final int BLOCK = 4096;
    private static final String HIDDEN = "nobody may ever find this text! ";
    private static final Payload DATA =
            Payload.of(HIDDEN.repeat(BLOCK / 32).getBytes(StandardCharsets.US_ASCII));
    private static final Secret KEY =
            Secret.of("0123456789abcdef0123456789abcdef".getBytes(StandardCharsets.US_ASCII));
    private static final Sealed BOX =
            new Sealed(new KeyId(0x1122334455667788L), Payload.of(KEY.reveal()));

    private static StreamHeader header(Sealed key) {
        return new StreamHeader(
                new UUID(1, 2),
                1_766_000_000_000L,
                64 * BLOCK,
                512,
                "pay",
                new StreamHeader.Snapshot(new UUID(3, 4), "monday"),
                Optional.empty(),
                Optional.of(key));
    }

    private static byte[] small() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StreamWriter writer = StreamWriter.beginSealed(out, header(BOX), KEY);
        writer.data(BLOCK, DATA);
        writer.data(4 * BLOCK, DATA);
        writer.zeros(8 * BLOCK, 2 * BLOCK);
        writer.end();
        return out.toByteArray();
    }

    private static void read(byte[] stream, Secret key) throws IOException {
        StreamReader reader = StreamReader.open(new ByteArrayInputStream(stream));
        reader.unseal(key);
        assertThat(reader.next()).isEqualTo(new StreamRecord.Data(BLOCK, DATA));
        assertThat(reader.next()).isEqualTo(new StreamRecord.Data(4 * BLOCK, DATA));
        assertThat(reader.next()).isEqualTo(new StreamRecord.Zeros(8 * BLOCK, 2 * BLOCK));
        assertThat(reader.next()).isEqualTo(new StreamRecord.End());
    }

    @Test
    void onlyWhoHasTheKeyReadsIt() throws IOException {
        byte[] stream = small();
        read(stream, KEY);
        assertThat(new String(stream, StandardCharsets.ISO_8859_1)).doesNotContain("find this");
        assertThatThrownBy(() -> read(stream, ClusterKeys.newKey()))
                .isInstanceOf(WireFormatException.class);
        StreamReader closed = StreamReader.open(new ByteArrayInputStream(stream));
        assertThatThrownBy(closed::next).isInstanceOf(IllegalStateException.class);
    }

    /** The checksums of a stream can be made anew by anybody; what is sealed cannot. */
    @Test
    void recordsCannotChangeTheirPlacesNorBeLeftOut() throws IOException {
        byte[] stream = small();
        int bytes = RecordHead.BYTES + BLOCK + RecordSeal.BYTES;
        int end = stream.length - RecordHead.BYTES - 64 - RecordSeal.BYTES;
        int second = end - RecordHead.BYTES - bytes;
        int first = second - bytes;
        byte[] swapped = stream.clone();
        System.arraycopy(
                stream,
                first + RecordHead.BYTES,
                swapped,
                second + RecordHead.BYTES,
                BLOCK + RecordSeal.BYTES);
        System.arraycopy(stream, first + 28, swapped, second + 28, 4); // checksum of the body
        int head = Crc32c.of(swapped, second, 32);
        ByteBuffer.wrap(swapped).putInt(second + 32, head);
        assertThatThrownBy(() -> read(swapped, KEY))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("fails authentication");

        ByteArrayOutputStream without = new ByteArrayOutputStream();
        without.write(stream, 0, second);
        without.write(stream, end, stream.length - end);
        StreamReader reader = StreamReader.open(new ByteArrayInputStream(without.toByteArray()));
        reader.unseal(KEY);
        assertThat(reader.next()).isInstanceOf(StreamRecord.Data.class);
        assertThatThrownBy(reader::next).isInstanceOf(WireFormatException.class);
    }

    @Test
    void aStreamWithAnyBitFlippedIsRefused() throws IOException {
        byte[] stream = small();
        for (int bit = 0; bit < 8 * stream.length; bit += 5) {
            stream[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> read(stream, KEY))
                    .as("bit %s", bit)
                    .isInstanceOfAny(WireFormatException.class, EOFException.class);
            stream[bit / 8] ^= (byte) (1 << bit % 8);
        }
    }

    /** A record that is written twice must not be so with one nonce: both together tell much. */
    @Test
    void whatGoesOnIsSealedOn() throws IOException {
        byte[] stream = small();
        byte[] cut = Arrays.copyOf(stream, stream.length - 2000);
        StreamReader part = StreamReader.open(new ByteArrayInputStream(cut));
        part.unseal(KEY);
        part.next();
        assertThatThrownBy(part::next).isInstanceOf(EOFException.class);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int kept = (int) part.streamBytes();
        out.write(stream, 0, kept);
        StreamWriter writer = StreamWriter.resume(out, part);
        writer.data(4 * BLOCK, DATA);
        writer.zeros(8 * BLOCK, 2 * BLOCK);
        writer.end();
        read(out.toByteArray(), KEY);
        int nonce = kept + RecordHead.BYTES;
        assertThat(Arrays.copyOfRange(out.toByteArray(), nonce, nonce + 12))
                .isNotEqualTo(Arrays.copyOfRange(stream, nonce, nonce + 12));
    }

    /** A key of another kind must not be opened for who asks for that of a stream. */
    @Test
    void onlyKeysOfStreamsAreOpened() {
        ClusterKeys keys = ClusterKeys.of(List.of(ClusterKeys.newKey()));
        StreamKey made = StreamKey.create(keys);
        assertThat(StreamKey.open(keys, made.sealed())).contains(made.key());
        assertThat(StreamKey.open(keys, keys.seal("volume", KEY.reveal()))).isEmpty();
    }

    /**
     * Protects files that lie in archives, and who reads them by other means: this is version 2,
     * made as docs/dev/stream-format.md says.
     */
    @Test
    void theFormatStaysAsItIs() throws Exception {
        ByteBuffer header = ByteBuffer.allocate(200);
        header.putShort((short) 2).putLong(1).putLong(2).putLong(1_766_000_000_000L);
        header.putLong(64 * BLOCK).putInt(512);
        header.putLong(3)
                .putLong(4)
                .putShort((short) 6)
                .put("monday".getBytes(StandardCharsets.UTF_8));
        header.putShort((short) 3).put("pay".getBytes(StandardCharsets.UTF_8)).put((byte) 0);
        header.putLong(0x1122334455667788L).putShort((short) 32).put(KEY.reveal());
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        record(stream, 1, 0, 0, Arrays.copyOf(header.array(), header.position()));
        byte[] first = MessageDigest.getInstance("SHA-256").digest(stream.toByteArray());
        record(stream, 2, BLOCK, BLOCK, sealed(first, 2, BLOCK, BLOCK, DATA.toByteArray(), 7));
        record(
                stream,
                2,
                4 * BLOCK,
                BLOCK,
                sealed(first, 2, 4 * BLOCK, BLOCK, DATA.toByteArray(), 8));
        record(stream, 3, 8 * BLOCK, 2 * BLOCK, new byte[0]);
        ByteBuffer end =
                ByteBuffer.allocate(64).putLong(2).putLong(2 * BLOCK).putLong(1).putLong(2 * BLOCK);
        end.put(MessageDigest.getInstance("SHA-256").digest(stream.toByteArray()));
        record(stream, 4, 0, 0, sealed(first, 4, 0, 0, end.array(), 9));

        byte[] bytes = stream.toByteArray();
        read(bytes, KEY);
        assertThat(StreamReader.open(new ByteArrayInputStream(bytes)).header())
                .isEqualTo(header(BOX));
        assertThat(bytes).hasSameSizeAs(small());
        assertThat(Crc32c.of(bytes, 0, bytes.length)).isEqualTo(-1_222_175_479);
    }

    private static byte[] place(int kind, long offset, long length) {
        return ByteBuffer.allocate(20).putInt(kind << 24).putLong(offset).putLong(length).array();
    }

    private static void record(
            ByteArrayOutputStream out, int kind, long offset, long length, byte[] body) {
        ByteBuffer head = ByteBuffer.allocate(36).put("ASHX".getBytes(StandardCharsets.US_ASCII));
        head.put(place(kind, offset, length)).putInt(body.length);
        head.putInt(Crc32c.of(body, 0, body.length)).putInt(Crc32c.of(head.array(), 0, 32));
        out.writeBytes(head.array());
        out.writeBytes(body);
    }

    private static byte[] sealed(
            byte[] first, int kind, long offset, long length, byte[] body, int nonce)
            throws Exception {
        byte[] box = new byte[12 + body.length + 16];
        box[0] = (byte) nonce;
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                Cipher.ENCRYPT_MODE,
                new SecretKeySpec(KEY.reveal(), "AES"),
                new GCMParameterSpec(128, box, 0, 12));
        cipher.updateAAD(first);
        cipher.updateAAD(place(kind, offset, length));
        cipher.doFinal(body, 0, body.length, box, 12);
        return box;
    }
}
