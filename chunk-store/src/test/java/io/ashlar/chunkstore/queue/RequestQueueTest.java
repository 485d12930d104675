package io.ashlar.chunkstore.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.queue.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the queue may do to requests, whatever comes and however long the disk takes. */
class RequestQueueTest {
    private static final int READERS = 4;
    private static final long READ_HELD_MAX = 1000;
    private static final long WRITE_HELD_MAX = 500;
    private static final long COMMIT_BYTES_MAX = 4L << 20;

    /** One request, with what the test notes of it. */
    private static final class Item implements Request {
        final int number;
        final long volume;
        final @Nullable PgId group;
        final int bytes;
        final @Nullable BlockRange range;
        final long arrived;

        /** Of each volume: how often one was served that came later than this one. */
        final Map<Long, Integer> passedBy = new HashMap<>();

        /** Requests of its volume that were there before it. */
        int ahead;

        Item(
                int number,
                long volume,
                @Nullable PgId group,
                int bytes,
                @Nullable BlockRange range,
                long arrived) {
            this.number = number;
            this.volume = volume;
            this.group = group;
            this.bytes = bytes;
            this.range = range;
            this.arrived = arrived;
        }

        @Override
        public @Nullable VolumeId volume() {
            return volume == 0 ? null : new VolumeId(volume);
        }

        @Override
        public @Nullable PgId group() {
            return group;
        }

        @Override
        public int bytes() {
            return bytes;
        }

        @Override
        public @Nullable BlockRange range() {
            return range;
        }
    }

    /** A disk with its threads, in a time of its own. */
    private static final class Disk {
        final RandomSource random;
        final boolean isReadsFirst;
        final RequestQueue<Item, Item> queue;
        final List<Item> reads = new ArrayList<>();
        final List<Item> writes = new ArrayList<>();
        final long[] readersFree = new long[READERS];
        final boolean[] isReading = new boolean[READERS];
        long writerFree;
        boolean isWriting;
        long writeEnded;
        long now;
        int submitted;
        int served;
        final Map<PgId, Integer> lastOfGroup = new HashMap<>();

        Disk(RandomSource random, boolean isReadsFirst) {
            this.random = random;
            this.isReadsFirst = isReadsFirst;
            this.queue =
                    isReadsFirst
                            ? RequestQueue.readsFirst(READ_HELD_MAX, WRITE_HELD_MAX)
                            : RequestQueue.fifo();
        }

        void submit() {
            long volume = random.nextInt(3) == 0 ? random.nextInt(5) : 1;
            PgId group = volume == 0 ? null : new PgId(1, random.nextInt(3));
            int blocks = 1 + random.nextInt(random.nextInt(4) == 0 ? 256 : 4);
            boolean isRead = random.nextInt(2) == 0;
            BlockRange range = null;
            if (isRead && volume > 0 && random.nextInt(4) > 0) {
                ChunkId chunk = new ChunkId(new VolumeId(volume), 1, random.nextInt(2));
                range = new BlockRange(chunk, random.nextInt(64), blocks);
            }
            Item item = new Item(submitted++, volume, group, blocks * 4096, range, now);
            List<Item> waiting = isRead ? reads : writes;
            item.ahead = (int) waiting.stream().filter(each -> each.volume == volume).count();
            waiting.add(item);
            if (isRead) {
                queue.addRead(item);
            } else {
                queue.addWrite(item, now);
            }
        }

        /** All threads do what they can at this instant; tells when the next one can. */
        long run() {
            long next = Long.MAX_VALUE;
            for (int i = 0; i < READERS; i++) {
                if (isReading[i] && readersFree[i] <= now) {
                    isReading[i] = false;
                    queue.onRead();
                }
            }
            if (isWriting && writerFree <= now) {
                isWriting = false;
                writeEnded = now;
                queue.onWritten(now, true);
            }
            for (int i = 0; i < READERS; i++) {
                List<Item> taken = new ArrayList<>();
                long held = isReading[i] ? readersFree[i] - now : queue.takeReads(taken, now);
                if (!taken.isEmpty()) {
                    checkReads(taken);
                    isReading[i] = true;
                    readersFree[i] = now + 1 + random.nextInt(100);
                    held = readersFree[i] - now;
                } else if (!isReading[i] && !reads.isEmpty()) {
                    assertThat(held).as("reads are held").isPositive();
                    assertThat(isWriting).as("for a commit").isTrue();
                    assertThat(held).isLessThanOrEqualTo(READ_HELD_MAX);
                }
                next = Math.min(next, held);
            }
            List<Item> taken = new ArrayList<>();
            long held = isWriting ? writerFree - now : queue.takeWrites(taken, now);
            if (!taken.isEmpty()) {
                checkWrites(taken);
                isWriting = true;
                writerFree = now + 1 + random.nextInt(random.nextInt(5) == 0 ? 3000 : 300);
                held = writerFree - now;
            } else if (!isWriting && !writes.isEmpty()) {
                assertThat(isReadsFirst && queue.readCount() > 0).as("held for reads").isTrue();
                long since = Math.max(writes.getFirst().arrived, writeEnded);
                assertThat(now + held).isLessThanOrEqualTo(since + WRITE_HELD_MAX);
            }
            return Math.min(next, held);
        }

        private void checkReads(List<Item> taken) {
            for (int i = 1; i < taken.size(); i++) {
                BlockRange before = taken.get(i - 1).range;
                BlockRange range = taken.get(i).range;
                assertThat(before != null && range != null).isTrue();
                assertThat(before.chunk()).isEqualTo(range.chunk());
                assertThat(before.end()).isEqualTo(range.first());
                assertThat(taken.get(i).group).isEqualTo(taken.get(0).group);
            }
            assertThat(reads).containsAll(taken);
            reads.removeAll(taken);
            served += taken.size();
            long volume = taken.getFirst().volume;
            for (Item waiting : reads) {
                if (waiting.volume != volume) {
                    int passed = waiting.passedBy.merge(volume, 1, Integer::sum);
                    assertThat(passed)
                            .as("volume %s before a read of %s", volume, waiting.volume)
                            .isLessThanOrEqualTo(waiting.ahead + 2);
                }
            }
        }

        private void checkWrites(List<Item> taken) {
            assertThat(writes).containsAll(taken);
            writes.removeAll(taken);
            served += taken.size();
            long bytes = 0;
            for (Item item : taken) {
                bytes += item.bytes;
                if (item.group != null) {
                    Integer before = lastOfGroup.put(item.group, item.number);
                    assertThat(before == null || before < item.number).as("order").isTrue();
                }
            }
            assertThat(taken.size() == 1 || bytes <= COMMIT_BYTES_MAX).isTrue();
        }
    }

    /**
     * No request is lost, none is held beyond its deadline, none waits for all that another volume
     * has, and writes of a group keep their order.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void whateverComesIsServedInItsTurn(long seed) {
        RandomSource random = RandomSource.seeded(seed);
        Disk disk = new Disk(random, seed % 2 == 0);
        for (int phase = 0; phase < 40; phase++) {
            int crowd = 1 + random.nextInt(random.nextInt(3) == 0 ? 300 : 5);
            for (int i = 0; i < crowd; i++) {
                disk.submit();
            }
            long end = disk.now + random.nextInt(3000);
            long next = disk.run();
            while (next != RequestQueue.LATER && disk.now + next <= end) {
                disk.now += next;
                next = disk.run();
            }
            disk.now = end;
        }
        long next = disk.run();
        while (next != RequestQueue.LATER) {
            disk.now += next;
            next = disk.run();
        }
        assertThat(disk.served).isEqualTo(disk.submitted);
        assertThat(disk.queue.writeBytesWaiting() + disk.queue.readBytesWaiting()).isZero();
    }

    /** A host with one write at a time must not feel that another one has many. */
    @Test
    void aSingleWriteIsInTheNextCommit() {
        RequestQueue<Item, Item> queue = RequestQueue.fifo();
        for (int i = 0; i < 400; i++) {
            queue.addWrite(new Item(i, 1, new PgId(1, i % 64), 256 << 10, null, 0), 0);
        }
        Item single = new Item(400, 2, new PgId(1, 7), 4096, null, 0);
        queue.addWrite(single, 0);
        List<Item> commit = new ArrayList<>();
        queue.takeWrites(commit, 0);
        assertThat(commit).contains(single);
    }

    /** Requests of a stream that wait together are one read of the disk. */
    @Test
    void readsOfNeighboursGoTogether() {
        RequestQueue<Item, Item> queue = RequestQueue.fifo();
        ChunkId chunk = new ChunkId(new VolumeId(1), 1, 0);
        for (int i = 0; i < 100; i++) {
            int block = i ^ 1; // not quite in order
            BlockRange range = new BlockRange(chunk, block, 1);
            queue.addRead(new Item(i, 1, new PgId(1, 0), 4096, range, 0));
        }
        List<Item> read = new ArrayList<>();
        queue.takeReads(read, 0);
        assertThat(read).hasSizeGreaterThan(30);
        assertThat(read).extracting(item -> item.range.first()).isSorted();
    }
}
