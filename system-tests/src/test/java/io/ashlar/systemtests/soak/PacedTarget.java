package io.ashlar.systemtests.soak;

import io.ashlar.systemtests.load.BlockTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Pauses before each command, so that the load is steady, and records the latencies. */
final class PacedTarget implements BlockTarget {
    private final BlockTarget target;
    private final Duration pause;
    private final Recorder reads = new Recorder(2);
    private final Recorder writes = new Recorder(2);

    PacedTarget(BlockTarget target, Duration pause) {
        this.target = target;
        this.pause = pause;
    }

    /** In microseconds, since the last call. */
    Histogram takeReads() {
        return reads.getIntervalHistogram();
    }

    Histogram takeWrites() {
        return writes.getIntervalHistogram();
    }

    @Override
    public int blockBytes() {
        return target.blockBytes();
    }

    @Override
    public byte[] read(long lba, int blocks) throws IOException, InterruptedException {
        Thread.sleep(pause);
        long began = System.nanoTime();
        byte[] data = target.read(lba, blocks);
        reads.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - began));
        return data;
    }

    @Override
    public void write(long lba, byte[] data) throws IOException, InterruptedException {
        Thread.sleep(pause);
        long began = System.nanoTime();
        target.write(lba, data);
        writes.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - began));
    }

    @Override
    public void flush() throws IOException, InterruptedException {
        target.flush();
    }
}
