package io.ashlar.volume.owner;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import io.ashlar.volume.ByteRange;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What is given again is what is there now; in doubt it is not given. */
class KeptContentsTest {
    private static final int CHUNK = 4 << 20;
    private static final long MINUTE = 60_000_000_000L;
    private static final List<ByteRange> FIRST = List.of(new ByteRange(4096, 4096));
    private static final List<ByteRange> ACROSS = List.of(new ByteRange(CHUNK - 4096, 8192));

    private final CopyPointReuse kept = new CopyPointReuse(CHUNK);

    /** A volume whose first layer was frozen for copies. */
    private static VolumeRecord volume() {
        SnapshotRecord contents = new SnapshotRecord("", 1, 1, List.of(), 1L << 40, 0, false);
        TreeMap<Long, CopyPointRecord> points = new TreeMap<>();
        points.put(
                1L, new CopyPointRecord(contents, new CopyPointKey.Clear(Secret.of("k")), false));
        ProcessId owner = new ProcessId(new NodeId(1), 1);
        return new VolumeRecord(
                new VolumeId(1),
                "v",
                1,
                1L << 40,
                CHUNK,
                512,
                0,
                new VolumeLayers(2, 1, List.of(), new TreeMap<>(), points),
                new UUID(1, 1),
                owner,
                1,
                1,
                null,
                false,
                -1,
                ReservationTable.EMPTY,
                VolumeTraits.NONE,
                java.util.Optional.empty());
    }

    @Test
    void aWriteTouchesItsChunkOnly() {
        kept.onLayer(true, 0);
        kept.onWrite(1);
        assertThat(kept.find(volume(), FIRST, 0)).isEqualTo(1);
        assertThat(kept.find(volume(), ACROSS, 0)).isZero();
    }

    @Test
    void whatIsNotKnownCountsAsWritten() {
        assertThat(kept.find(volume(), FIRST, 0)).as("a new owner").isZero();
        kept.onLayer(false, 0);
        assertThat(kept.find(volume(), FIRST, 0)).as("writes were under way").isZero();
        kept.onLayer(true, 0);
        for (long chunk = 10; chunk < 10_000; chunk++) {
            kept.onWrite(chunk);
        }
        assertThat(kept.find(volume(), FIRST, 0)).as("too many to remember").isZero();
    }

    @Test
    void whatIsOldIsNotGivenAgain() {
        kept.onLayer(true, 0);
        assertThat(kept.find(volume(), FIRST, 4 * MINUTE - 1)).isEqualTo(1);
        assertThat(kept.find(volume(), FIRST, 4 * MINUTE)).isZero();
    }
}
