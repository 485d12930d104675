package io.ashlar.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.BlockCipher;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Without its key an encrypted volume stays closed; nothing of it is ever stored in clear. */
class VolumeCiphersTest {
    private final ClusterKeys keys = ClusterKeys.of(List.of(ClusterKeys.newKey()));
    private final AtomicReference<ClusterKeys> present = new AtomicReference<>(ClusterKeys.NONE);
    private final VolumeCiphers ciphers = new VolumeCiphers(present::get);

    private static VolumeRecord volume(Optional<Sealed> key) {
        return new VolumeRecord(
                new VolumeId(1),
                "v",
                1,
                1 << 20,
                1 << 20,
                512,
                0,
                VolumeLayers.FIRST,
                new UUID(1, 1),
                new ProcessId(new NodeId(1), 1),
                1,
                1,
                null,
                false,
                -1,
                ReservationTable.EMPTY,
                VolumeTraits.NONE,
                key);
    }

    @Test
    void aVolumeOpensWhenItsKeyIsBackAndStaysOpen() {
        VolumeRecord encrypted = volume(Optional.of(VolumeKey.create(keys)));
        assertThat(ciphers.of(volume(Optional.empty()))).isSameAs(BlockCipher.NONE);
        assertThat(ciphers.of(encrypted)).isNull();
        present.set(keys);
        BlockCipher cipher = ciphers.of(encrypted);
        assertThat(cipher).isNotNull().isNotSameAs(BlockCipher.NONE);
        present.set(ClusterKeys.NONE);
        assertThat(ciphers.of(encrypted)).isSameAs(cipher);
        ciphers.retain(Set.of());
        assertThat(ciphers.of(encrypted)).isNull();
    }
}
