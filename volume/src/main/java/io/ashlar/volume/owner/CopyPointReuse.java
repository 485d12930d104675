package io.ashlar.volume.owner;

import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.ByteRange;
import io.ashlar.volume.CopyPoint;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks whether a volume's newest copy point (ADR 15) is still current for some ranges, so that
 * thousands of token requests for an unchanged source share one copy point. Records the chunks
 * written since; if that is unknown, all count as written. Owned by the volume shard.
 */
final class CopyPointReuse {
    /** Maximum written chunks tracked. Beyond this, all count as written. */
    private static final int WRITTEN_MAX = 4096;

    /**
     * An older copy point is not reused: each token must last {@link CopyPoint#LIFETIME_SECONDS},
     * plus a minute for lagging clocks and views.
     */
    private static final long AGE_MAX_NANOS =
            CopyPointRecord.KEPT
                    .minusSeconds(CopyPoint.LIFETIME_SECONDS)
                    .minus(Duration.ofMinutes(1))
                    .toNanos();

    private final int chunkBytes;
    private final Set<Long> written = new HashSet<>();
    private boolean isKnown;
    private long openedNanos;

    CopyPointReuse(int chunkBytes) {
        this.chunkBytes = chunkBytes;
    }

    /**
     * Called when a new layer is opened.
     *
     * @param isQuiet whether all earlier admitted writes had completed, and so are in older layers
     */
    void onLayer(boolean isQuiet, long nowNanos) {
        written.clear();
        isKnown = isQuiet;
        openedNanos = nowNanos;
    }

    /** Records an admitted write. */
    void onWrite(long chunk) {
        if (isKnown) {
            written.add(chunk);
            if (written.size() > WRITTEN_MAX) {
                isKnown = false;
                written.clear();
            }
        }
    }

    /** Returns the layer of a copy point that has these ranges' current contents, or 0. */
    long find(VolumeRecord volume, List<ByteRange> ranges, long nowNanos) {
        long last = volume.layer() - 1;
        CopyPointRecord point = volume.layers().copyPoints().get(last);
        boolean isUsable =
                isKnown
                        && nowNanos - openedNanos < AGE_MAX_NANOS
                        && point != null
                        && !point.isOver()
                        && ranges.stream()
                                .allMatch(range ->
                                        range.end() <= point.contents().bytes()
                                                && !isWritten(range));
        return isUsable ? last : 0;
    }

    private boolean isWritten(ByteRange range) {
        long end = (range.end() + chunkBytes - 1) / chunkBytes;
        for (long chunk = range.offset() / chunkBytes; chunk < end; chunk++) {
            if (written.contains(chunk)) {
                return true;
            }
        }
        return false;
    }
}
