package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas.Extent;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.volume.IoRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns a fetched window into requests to a copy. The source lists discarded blocks as data. They
 * become discards again, which a full pool accepts.
 */
final class WindowWrites {
    /** Shorter runs of zeros are written with the data around them, to save requests. */
    private static final int DISCARD_BYTES_MIN = 64 << 10;

    private final VolumeId volume;
    private final boolean hasBase;
    private final byte[] data;
    private final List<IoRequest> requests = new ArrayList<>();

    private WindowWrites(VolumeId volume, boolean hasBase, byte[] data) {
        this.volume = volume;
        this.hasBase = hasBase;
        this.data = data;
    }

    /**
     * @param hasBase false if the copy starts empty, so that blocks of zeros need no request
     * @param data of the window's data extents, one after another
     */
    static List<IoRequest> of(VolumeId volume, boolean hasBase, Window window, byte[] data) {
        WindowWrites writes = new WindowWrites(volume, hasBase, data);
        int start = 0;
        for (Extent extent : window.extents()) {
            if (Window.isData(extent)) {
                int end = start + (int) extent.length();
                writes.addData(extent.offset() - start, start, end);
                start = end;
            } else {
                writes.addDiscard(extent.offset(), extent.length());
            }
        }
        return writes.requests;
    }

    /**
     * @param shift what to add to an index of the data to get its offset in the volume
     */
    private void addData(long shift, int start, int end) {
        int runMin = hasBase ? Math.min(DISCARD_BYTES_MIN, end - start) : Sizes.BLOCK_BYTES;
        int pending = start;
        for (int at = start; at < end; at += Sizes.BLOCK_BYTES) {
            int zerosStart = at;
            while (at < end && Window.isZeroBlock(data, at)) {
                at += Sizes.BLOCK_BYTES;
            }
            if (at - zerosStart >= runMin) {
                addWrite(shift, pending, zerosStart);
                addDiscard(shift + zerosStart, at - zerosStart);
                pending = at;
            }
        }
        addWrite(shift, pending, end);
    }

    private void addWrite(long shift, int start, int end) {
        if (end > start) {
            Payload part = Payload.of(data).slice(start, end - start);
            requests.add(new IoRequest.Write(volume, shift + start, part, false));
        }
    }

    private void addDiscard(long offset, long bytes) {
        if (hasBase) {
            requests.add(new IoRequest.Zero(volume, offset, bytes, true));
        }
    }
}
