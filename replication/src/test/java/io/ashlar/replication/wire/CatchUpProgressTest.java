package io.ashlar.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.CatchUpMethod;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CatchUpProgressTest {
    private static final int CHUNKS = 400;

    private static ChunkId chunk(int index) {
        return new ChunkId(new VolumeId(1), ChunkId.FIRST_LAYER, index);
    }

    /** A chunk that counts as newer than it is would miss writes for good. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noChunkCountsAsNewerThanItIs(boolean keepsShrinking) {
        SplittableRandom random = new SplittableRandom(1);
        long[] truth = new long[CHUNKS];
        Arrays.fill(truth, 1);
        CatchUpProgress progress = CatchUpProgress.CURRENT.resumeAt(1, 0);
        for (int attempt = 1; attempt < CHUNKS; attempt++) {
            int cursor = keepsShrinking ? CHUNKS - attempt : 1 + random.nextInt(CHUNKS - 1);
            long position = 10L * attempt;
            Arrays.fill(truth, 0, cursor, position);
            progress = stored(progress.advancedTo(chunk(cursor), 0).resumeAt(position, 0));
            for (int index = 0; index < CHUNKS; index++) {
                // Only the limit on the sections may make a chunk look older.
                assertThat(progress.sequenceOf(chunk(index)))
                        .isBetween(keepsShrinking ? 1 : truth[index], truth[index]);
            }
        }
    }

    private static CatchUpProgress stored(CatchUpProgress progress) {
        ByteBuf out = Unpooled.buffer();
        progress.write(out);
        return CatchUpProgress.read(out);
    }

    @Test
    void onlySectionsBeforeThePrimarysRecordAreCompared() {
        CatchUpProgress progress =
                CatchUpProgress.CURRENT.resumeAt(10, 0).advancedTo(chunk(5), 0).resumeAt(50, 20);
        assertThat(progress.sequenceOf(chunk(4))).isEqualTo(50);
        assertThat(progress.unknownFrom()).contains(chunk(5));
        assertThat(progress.method()).isEqualTo(CatchUpMethod.NO_RECORD);
    }
}
