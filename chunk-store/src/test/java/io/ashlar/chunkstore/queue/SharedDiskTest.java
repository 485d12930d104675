package io.ashlar.chunkstore.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.queue.Request;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A small writer beside a large one waits for one short commit, and costs the other little. */
class SharedDiskTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int LARGE = 256 << 10;

    private record Write(VolumeId volume, PgId group, int bytes, long nanos) implements Request {
        @Override
        public @Nullable BlockRange range() {
            return null;
        }
    }

    private record Result(double largeBytesPerSecond, long smallNanosMax) {}

    /** Runs 10 s on a disk whose commits have a fixed cost, and counts the last 9. */
    private static Result run(long fixedNanos, double bytesPerNano, boolean hasSmallWriter) {
        RequestQueue<Write, Write> queue = RequestQueue.fifo();
        for (int i = 0; i < 64; i++) {
            queue.addWrite(new Write(new VolumeId(1), new PgId(1, i % 3), LARGE, 0), 0);
        }
        if (hasSmallWriter) {
            queue.addWrite(new Write(new VolumeId(2), new PgId(1, 7), 4096, 0), 0);
        }
        long largeBytes = 0;
        long smallNanosMax = 0;
        for (long now = 0; now < 10 * SECOND; ) {
            List<Write> commit = new ArrayList<>();
            queue.takeWrites(commit, now);
            now +=
                    fixedNanos
                            + (long) (commit.stream().mapToLong(Write::bytes).sum() / bytesPerNano);
            queue.onWritten(now, true);
            for (Write write : commit) {
                if (now > SECOND && write.bytes == LARGE) {
                    largeBytes += LARGE;
                } else if (now > SECOND) {
                    smallNanosMax = Math.max(smallNanosMax, now - write.nanos);
                }
                queue.addWrite(new Write(write.volume, write.group, write.bytes, now), now);
            }
        }
        return new Result(largeBytes / 9.0, smallNanosMax);
    }

    /** Other devices on the same disk, or a busy CPU, delay small commits too. */
    @Test
    void commitsThatAreSlowUnderLoadDoNotRaiseTheLimit() {
        CommitLimit limit = new CommitLimit();
        limit.onCommit(4096, 300_000, 0);
        for (long now = 0; now < 60 * SECOND; now += 10_000_000) {
            limit.onCommit(limit.bytes(), limit.bytes() * 10, now);
            limit.onCommit(4096, 3_000_000, now);
        }
        assertThat(limit.bytes()).isLessThan(2 * CommitLimit.BYTES_MIN);

        for (long now = 62 * SECOND; now < 63 * SECOND; now += 5_000_000) {
            limit.onCommit(4096, 3_000_000, now);
        }
        assertThat(limit.bytes()).as("once they are slow without load").isGreaterThan(2 << 20);
    }

    @ParameterizedTest
    @CsvSource({"NVMe, 60, 3000", "SATA, 200, 500", "slow flush, 1000, 500", "HDD, 8000, 200"})
    void theWaitFollowsTheDisk(String disk, long fixedMicros, double megabytesPerSecond) {
        long fixedNanos = fixedMicros * 1000;
        Result alone = run(fixedNanos, megabytesPerSecond / 1000, false);
        Result shared = run(fixedNanos, megabytesPerSecond / 1000, true);

        assertThat(shared.smallNanosMax).as(disk).isBetween(fixedNanos, 13 * fixedNanos);
        assertThat(shared.largeBytesPerSecond)
                .as(disk)
                .isGreaterThan(0.75 * alone.largeBytesPerSecond);
    }
}
