package io.ashlar.cli.transfer;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import java.util.Arrays;

/** Joins adjacent pieces of a disk into large writes, and omits zeros. Not thread-safe. */
final class SparseWriter implements DiskReader.Sink {
    private final VolumeWriter writer;
    private final boolean writesZeros;
    private final byte[] run = new byte[Sizes.PAYLOAD_BYTES_MAX];
    private long runStart;
    private int runBytes;

    /**
     * @param writesZeros whether the volume may have data from an interrupted import
     */
    SparseWriter(VolumeWriter writer, boolean writesZeros) {
        this.writer = writer;
        this.writesZeros = writesZeros;
    }

    @Override
    public void write(long offset, byte[] data, int length) {
        if (Payload.of(data).slice(0, length).isZero()) {
            return;
        }
        if (offset != runStart + runBytes || runBytes + length > run.length) {
            flushTo(offset);
        }
        System.arraycopy(data, 0, run, runBytes, length);
        runBytes += length;
    }

    /** Returns when the volume is on stable storage up to its end. */
    void finish(long volumeBytes) {
        flushTo(volumeBytes);
        writer.finish();
    }

    private void flushTo(long offset) {
        int padded = (int) ImportTarget.wholeBlocks(runBytes);
        if (padded > 0) {
            Arrays.fill(run, runBytes, padded, (byte) 0);
            writer.data(runStart, Payload.of(Arrays.copyOf(run, padded)));
        }
        if (writesZeros) {
            writer.zeros(runStart + padded, offset - runStart - padded);
        }
        runStart = offset;
        runBytes = 0;
    }
}
