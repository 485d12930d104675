package io.ashlar.chunkstore.journal;

import io.ashlar.common.RandomSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A disk that keeps any subset of what was not forced when its power is cut: of each page what was
 * on stable storage, or anything that was written to it since.
 */
final class ForgetfulDisk implements PageFile {
    /** What several disks share. */
    static final class Power {
        private int left = Integer.MAX_VALUE;

        /** After so many more writes and forces there is none. */
        void endAfter(int uses) {
            left = uses;
        }

        void restore() {
            left = Integer.MAX_VALUE;
        }

        private void use() throws IOException {
            if (left == 0) {
                throw new IOException("the power is gone");
            }
            left--;
        }
    }

    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    private final Map<Long, byte[]> stable = new HashMap<>();
    private final Map<Long, List<byte[]>> since = new HashMap<>();
    private final Power power;
    private long pages;
    private boolean isFull;
    private volatile @Nullable Runnable beforeFailure;
    private @Nullable Runnable duringForce;

    ForgetfulDisk() {
        this(new Power());
    }

    ForgetfulDisk(Power power) {
        this.power = power;
    }

    @Override
    public void write(long page, ByteBuffer data) throws IOException {
        power.use();
        for (long at = page; data.hasRemaining(); at++) {
            byte[] contents = new byte[PAGE_BYTES];
            data.get(contents);
            since.computeIfAbsent(at, _ -> new ArrayList<>()).add(contents);
            pages = Math.max(pages, at + 1);
        }
    }

    @Override
    public void read(long page, ByteBuffer into) {
        for (long at = page; into.hasRemaining(); at++) {
            List<byte[]> newer = since.get(at);
            byte[] contents = newer == null ? stable.getOrDefault(at, ZEROS) : newer.getLast();
            into.put(contents);
        }
    }

    @Override
    public void fsync() throws IOException {
        power.use();
        Runnable action = beforeFailure;
        if (action != null) {
            beforeFailure = null;
            since.clear();
            action.run();
            throw new IOException("Input/output error");
        }
        since.forEach((page, versions) -> stable.put(page, versions.getLast()));
        since.clear();
        Runnable concurrent = duringForce;
        duringForce = null;
        if (concurrent != null) {
            concurrent.run();
        }
    }

    /** The action runs within the next force, which does not cover what the action writes. */
    void duringNextForce(Runnable action) {
        duringForce = action;
    }

    @Override
    public long pages() {
        return pages;
    }

    @Override
    public boolean extend(long first, int count) {
        pages = Math.max(pages, first + count);
        return true;
    }

    @Override
    public boolean release(long first, int count) {
        if (!isFull) {
            stable.keySet().removeIf(page -> page >= first && page < first + count);
            since.keySet().removeIf(page -> page >= first && page < first + count);
        }
        return !isFull;
    }

    @Override
    public boolean isAllocated(long first, int count) {
        return LongStream.range(first, first + count)
                .allMatch(page -> stable.containsKey(page) || since.containsKey(page));
    }

    /** While it is full, no hole can be punched. */
    void setFull(boolean isFull) {
        this.isFull = isFull;
    }

    /** Cuts the file off after so many pages. */
    void truncate(long length) {
        stable.keySet().removeIf(page -> page >= length);
        since.keySet().removeIf(page -> page >= length);
        pages = length;
    }

    /** The next force drops the dirty pages, runs the action and fails. Later ones succeed. */
    void failNextForce(Runnable action) {
        beforeFailure = action;
    }

    /** A copy with everything that was written, as the end of a process leaves it. */
    ForgetfulDisk afterKill() {
        ForgetfulDisk copy = new ForgetfulDisk();
        copy.stable.putAll(stable);
        since.forEach((page, versions) -> copy.stable.put(page, versions.getLast()));
        copy.pages = pages;
        return copy;
    }

    /** Power goes, and comes back. */
    void cutPower(RandomSource random) {
        int keptOfTen = random.nextInt(11);
        since.forEach((page, versions) -> {
            if (random.nextInt(10) < keptOfTen) {
                stable.put(page, versions.get(random.nextInt(versions.size())));
            }
        });
        since.clear();
    }

    /** A bit of what is on stable storage turns over. */
    void rot(long page, int offset) {
        byte[] contents = stable.getOrDefault(page, ZEROS).clone();
        contents[offset] ^= 4;
        stable.put(page, contents);
    }

    @Override
    public void close() {
        // it goes on
    }
}
