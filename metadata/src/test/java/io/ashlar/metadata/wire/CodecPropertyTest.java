package io.ashlar.metadata.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.RandomSource;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.SnapshotCodec.Snapshot;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** What is on disk: it comes back as it was, and damage is told from novelty. */
@ParameterizedClass
@ValueSource(ints = {5, 6})
class CodecPropertyTest {
    private final Versions versions;

    CodecPropertyTest(int format) {
        versions = Versions.INITIAL.withActive(format);
    }

    @Test
    void entriesComeBackAsTheyWere() {
        for (long seed = 0; seed < 2000; seed++) {
            List<Envelope> envelopes = envelopes(seed);
            assertThat(EntryCodec.read(entry(envelopes))).as("seed %s", seed).isEqualTo(envelopes);
        }
    }

    @Test
    void snapshotsComeBackAsTheyWereAndEqualStatesMakeEqualBytes() {
        for (long seed = 0; seed < 200; seed++) {
            Snapshot snapshot = snapshot(seed, 200);
            ByteBuf bytes = snapshot(snapshot);
            Snapshot again = SnapshotCodec.read(bytes.duplicate());
            assertThat(again).as("seed %s", seed).isEqualTo(snapshot);
            assertThat(snapshot(again)).as("seed %s", seed).isEqualTo(bytes);
        }
    }

    @Test
    void noCommandThatDecodesMakesTheStateMachineThrowAndItIsDeterministic() {
        for (long seed = 0; seed < 300; seed++) {
            assertThat(snapshot(seed, 300)).as("seed %s", seed).isEqualTo(snapshot(seed, 300));
        }
    }

    @Test
    void damagedBytesAreRefusedAndNothingElseHappens() {
        ByteBuf entry = entry(envelopes(3));
        ByteBuf snapshot = snapshot(snapshot(3, 300));
        for (long seed = 0; seed < 4000; seed++) {
            RandomSource random = RandomSource.seeded(seed);
            for (ByteBuf good : List.of(entry, snapshot)) {
                ByteBuf bad = good.copy();
                if (random.nextInt(4) == 0) {
                    bad.writerIndex(random.nextInt(bad.readableBytes()));
                } else {
                    int at = random.nextInt(bad.readableBytes());
                    bad.setByte(at, bad.getByte(at) ^ (1 << random.nextInt(8)));
                }
                assertThatThrownBy(() -> read(good == entry, bad))
                        .as("seed %s", seed)
                        .isInstanceOf(WireFormatException.class);
            }
        }
    }

    @Test
    void hostileBodiesWithAGoodChecksumGiveAValueOrARefusal() {
        ByteBuf entry = entry(envelopes(3));
        ByteBuf snapshot = snapshot(snapshot(3, 300));
        for (long seed = 0; seed < 20_000; seed++) {
            RandomSource random = RandomSource.seeded(seed);
            boolean isEntry = random.nextInt(2) == 0;
            ByteBuf bad = (isEntry ? entry : snapshot).copy();
            for (int i = random.nextInt(4); i >= 0; i--) {
                int at = 16 + random.nextInt(bad.readableBytes() - 16);
                bad.setByte(at, random.nextInt(3) == 0 ? 0xFF : random.nextInt(256));
            }
            seal(bad);
            try {
                read(isEntry, bad);
            } catch (WireFormatException expected) {
                assertThat(expected).hasMessageNotContaining("checksum");
            }
        }
    }

    @Test
    void anythingNewerIsRefusedByNameWithTheRemedy() {
        ByteBuf newerVersion = entry(envelopes(1));
        newerVersion.setShort(4, 3);
        seal(newerVersion);
        assertThatThrownBy(() -> EntryCodec.read(newerVersion))
                .hasMessageContaining("metadata command of version 3")
                .hasMessageContaining("upgrade this node");
        ByteBuf newerCommand =
                entry(
                        Versions.INITIAL,
                        List.of(new Envelope(new UUID(1, 1), 1, 1, 0, Samples.oneOfEach().get(0))));
        newerCommand.setByte(16 + 4 + 40, 127);
        seal(newerCommand);
        assertThatThrownBy(() -> EntryCodec.read(newerCommand))
                .hasMessageContaining("command kind 127")
                .hasMessageContaining("upgrade this node");
    }

    @Test
    void textsAndBatchesTooLongAreRefusedWhenWritten() {
        Command tooLong =
                new HostCommand.CreateHost(
                        "x".repeat(versions.isFormat6() ? EntryCodec.ENTRY_BYTES_MAX : 2000));
        assertThatThrownBy(() -> entry(List.of(new Envelope(new UUID(1, 1), 1, 1, 0, tooLong))))
                .isInstanceOf(IllegalArgumentException.class);
        Envelope one = new Envelope(new UUID(1, 1), 1, 1, 0, new HostCommand.CreateHost("h"));
        List<Envelope> many = new ArrayList<>();
        for (int i = 0; i <= EntryCodec.COMMANDS_MAX; i++) {
            many.add(one);
        }
        assertThatThrownBy(() -> entry(many)).isInstanceOf(IllegalArgumentException.class);
    }

    private static Object read(boolean entry, ByteBuf bytes) {
        return entry ? EntryCodec.read(bytes) : SnapshotCodec.read(bytes);
    }

    private static void seal(ByteBuf frame) {
        byte[] covered = new byte[frame.readableBytes() - 4];
        frame.getBytes(0, covered, 0, 12);
        frame.getBytes(16, covered, 12, covered.length - 12);
        frame.setInt(12, Crc32c.of(covered, 0, covered.length));
    }

    private ByteBuf entry(List<Envelope> envelopes) {
        return entry(versions, envelopes);
    }

    private static ByteBuf entry(Versions versions, List<Envelope> envelopes) {
        ByteBuf out = Unpooled.buffer();
        EntryCodec.write(out, versions, envelopes);
        return out;
    }

    private static ByteBuf snapshot(Snapshot snapshot) {
        ByteBuf out = Unpooled.buffer();
        SnapshotCodec.write(out, snapshot);
        return out;
    }

    private static List<Envelope> envelopes(long seed) {
        RandomSource random = RandomSource.seeded(seed);
        Samples samples = new Samples(seed);
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = random.nextInt(8); i >= 0; i--) {
            long sequence = 1 + random.nextInt(1000);
            envelopes.add(
                    new Envelope(
                            new UUID(random.nextLong(), random.nextLong()),
                            sequence,
                            sequence - random.nextInt(5),
                            random.nextInt(1000),
                            samples.command()));
        }
        return envelopes;
    }

    private Snapshot snapshot(long seed, int commands) {
        Snapshot random = SnapshotHistory.random(new Samples(seed), seed, commands);
        ControlState state = random.state();
        return new Snapshot(
                versions.isFormat6() ? state.withVersions(state.versions().withActive(6)) : state,
                random.sessions());
    }
}
