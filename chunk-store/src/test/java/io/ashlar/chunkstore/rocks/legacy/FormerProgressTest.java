package io.ashlar.chunkstore.rocks.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.rocks.db.Keys;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The record by which the next process goes on moving blocks. */
class FormerProgressTest {
    private static final String GOLDEN =
            "0000000000000102"
                    + "0000000000030405" // seen, total
                    + "0000000100000002" // group
                    + "0000000000000007"
                    + "0000000000000003"
                    + "0000000000000001" // chunk
                    + "00000040"; // block

    /** Protects devices that were left half way. */
    @Test
    void isStoredAsItAlwaysWas() {
        ChunkId chunk = new ChunkId(new VolumeId(7), 1, 3);
        byte[] next = Keys.block(new PgId(1, 2), chunk, 64);
        byte[] encoded = new LayoutMigration.Progress(0x102, 0x30405, next).encode();
        assertThat(HexFormat.of().formatHex(encoded)).isEqualTo(GOLDEN);
        LayoutMigration.Progress decoded = LayoutMigration.Progress.decode(encoded);
        assertThat(decoded.seen()).isEqualTo(0x102);
        assertThat(decoded.total()).isEqualTo(0x30405);
        assertThat(decoded.next()).isEqualTo(next);
        assertThatThrownBy(() -> LayoutMigration.Progress.decode(new byte[17]))
                .isInstanceOf(WireFormatException.class);
    }
}
