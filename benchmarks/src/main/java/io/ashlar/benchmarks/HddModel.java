package io.ashlar.benchmarks;

import io.ashlar.chunkstore.queue.RequestQueue;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.queue.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A model of a device on a 7200 rpm HDD with one head, in virtual time, behind the real {@link
 * RequestQueue}. The disk serves the request with the shortest positioning time first, all reads
 * miss every cache, and a commit writes contiguous payloads and a journal record, then waits for
 * both.
 */
final class HddModel {
    private static final long TURN_NANOS = 8_333_333;
    private static final int TRACK_PAGES = 366; // 1.5 MB
    private static final int TRACKS = 700_000; // 1 TiB
    private static final double SEEK_NANOS_MIN = 1e6;
    private static final double SEEK_NANOS_MAX = 15e6;

    /**
     * A request that has waited this long in the disk is served next, regardless of its position.
     */
    private static final long PATIENCE_NANOS = 300_000_000;

    private static final int READERS = 4;
    private static final int JOURNAL_PAGES = 16_384;

    /** A volume's workload: random one-page requests at a constant queue depth. */
    record Load(long volume, boolean isWrite, int depth) {}

    private record Item(Load load, long begun, long page, int number) implements Request {
        @Override
        public VolumeId volume() {
            return new VolumeId(load.volume);
        }

        @Override
        public PgId group() {
            return new PgId(1, (int) (page % 64));
        }

        @Override
        public int bytes() {
            return 4096;
        }

        @Override
        public @Nullable BlockRange range() {
            return null;
        }
    }

    /** A request in the disk's own queue. */
    private record Access(long given, long page, int pages, Runnable end) {}

    private final RandomSource random = RandomSource.seeded(7);
    private final RequestQueue<Item, Item> queue;
    private final Map<Load, Latencies> latencies = new HashMap<>();
    private final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
    private final List<Access> given = new ArrayList<>();
    private long now;
    private long headTrack;
    private boolean isBusy;
    private int idleReaders = READERS;
    private boolean isWriting;
    private long journalHead;
    private long freePage = JOURNAL_PAGES;
    private int submitted;

    private HddModel(RequestQueue<Item, Item> queue) {
        this.queue = queue;
    }

    /** Returns the latencies by workload; {@code writeHeldNanosMax} of 0 is the policy "none". */
    static Function<Load, Latencies> run(
            List<Load> loads, long readHeldNanosMax, long writeHeldNanosMax, int seconds) {
        HddModel model =
                new HddModel(
                        writeHeldNanosMax == 0
                                ? RequestQueue.fifo()
                                : RequestQueue.readsFirst(readHeldNanosMax, writeHeldNanosMax));
        for (Load load : loads) {
            for (int i = 0; i < load.depth; i++) {
                model.submit(load);
            }
        }
        model.run(seconds * 1_000_000_000L);
        return model::of;
    }

    private void run(long end) {
        work();
        while (!events.isEmpty() && events.firstKey() <= end) {
            var next = events.pollFirstEntry();
            now = next.getKey();
            next.getValue().forEach(Runnable::run);
            work();
        }
    }

    private void at(long nanos, Runnable event) {
        events.computeIfAbsent(nanos, _ -> new ArrayList<>()).add(event);
    }

    private void submit(Load load) {
        long page = JOURNAL_PAGES + random.nextInt(TRACKS) * (long) TRACK_PAGES;
        Item item = new Item(load, now, page + random.nextInt(TRACK_PAGES), submitted++);
        if (load.isWrite) {
            queue.addWrite(item, now);
        } else {
            queue.addRead(item);
        }
    }

    private void answer(Item item) {
        of(item.load).add(now - item.begun);
        submit(item.load);
    }

    private Latencies of(Load load) {
        return latencies.computeIfAbsent(load, _ -> new Latencies());
    }

    /** Dispatches queued requests to idle device threads, and starts the disk. */
    private void work() {
        List<Item> next = new ArrayList<>();
        while (idleReaders > 0) {
            long held = queue.takeReads(next, now);
            if (held > 0) {
                askAgain(held);
                break;
            }
            idleReaders--;
            Item item = next.removeFirst();
            give(
                    item.page,
                    1,
                    () -> {
                        idleReaders++;
                        queue.onRead();
                        answer(item);
                    });
        }
        if (!isWriting) {
            long held = queue.takeWrites(next, now);
            if (held > 0) {
                askAgain(held);
            } else {
                commit(List.copyOf(next));
            }
        }
        turn();
    }

    private void askAgain(long held) {
        if (held != RequestQueue.LATER) {
            at(now + held, () -> {});
        }
    }

    private void commit(List<Item> items) {
        isWriting = true;
        int[] left = {2};
        Runnable end =
                () -> {
                    if (--left[0] == 0) {
                        isWriting = false;
                        queue.onWritten(now, true);
                        items.forEach(this::answer);
                    }
                };
        give(freePage, items.size(), end);
        freePage += items.size();
        int recordPages = 1 + items.size() / 16;
        give(journalHead, recordPages, end);
        journalHead = (journalHead + recordPages) % (JOURNAL_PAGES - 64);
    }

    private void give(long page, int pages, Runnable end) {
        given.add(new Access(now, page, pages, end));
    }

    private void turn() {
        if (isBusy || given.isEmpty()) {
            return;
        }
        Access best = given.getFirst();
        if (now - best.given < PATIENCE_NANOS) {
            for (Access access : given) {
                if (nanosUntil(access) < nanosUntil(best)) {
                    best = access;
                }
            }
        }
        Access taken = best;
        given.remove(taken);
        isBusy = true;
        long transfer = TURN_NANOS * taken.pages / TRACK_PAGES;
        at(
                now + nanosUntil(taken) + transfer,
                () -> {
                    isBusy = false;
                    headTrack = (taken.page + taken.pages) / TRACK_PAGES;
                    taken.end.run();
                });
    }

    /** The seek time plus the rotational delay to the first page. */
    private long nanosUntil(Access access) {
        long tracks = Math.abs(access.page / TRACK_PAGES - headTrack);
        double far = Math.sqrt((double) tracks / TRACKS);
        long seek = tracks == 0 ? 0 : (long) (SEEK_NANOS_MIN + far * SEEK_NANOS_MAX);
        long there = TURN_NANOS * (access.page % TRACK_PAGES) / TRACK_PAGES;
        return seek + Math.floorMod(there - (now + seek), TURN_NANOS);
    }
}
