package io.ashlar.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.group.blocks.ChangedChunks;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The record of changed chunks never omits one: it is complete, or says that it is not. */
class ChangedChunksTest {
    private static final VolumeId VOLUME = new VolumeId(1);

    private final ChangedChunks changes = new ChangedChunks(ControlState.initial(), 4);

    private static List<LayerSpan> layer(long layer) {
        return List.of(new LayerSpan(VOLUME, layer, layer));
    }

    @Test
    void aVolumeThatReturnsToThePoolMayHaveOtherChunksInTheGroup() {
        List.of(1L, 1025L, 2L, 6L)
                .forEach(index -> changes.onAppend(new ChunkId(VOLUME, 2, index)));
        assertThat(changes.in(layer(2))).containsExactly(1L, 2L, 6L, 1025L);
    }

    @Test
    void theFirstLayerAndEvictedLayersAreUnknown() {
        for (long layer = 1; layer <= 10_000; layer++) {
            changes.onAppend(new ChunkId(VOLUME, layer, 4));
        }
        assertThat(changes.in(layer(1))).isNull();
        assertThat(changes.in(layer(2))).isNull();
        assertThat(changes.in(layer(10_000))).containsExactly(4L);
    }
}
