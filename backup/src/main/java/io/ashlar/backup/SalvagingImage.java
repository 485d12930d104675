package io.ashlar.backup;

import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.store.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A volume of a backup whose damaged slices read as zeros. It records where they are. */
public final class SalvagingImage implements Image {
    private static final int SLICE_BYTES = IndexPage.SLICE_BYTES;

    /** Bytes of the volume. */
    public record Range(long offset, long length) {}

    private final BackupImage image;

    /** The ends of the damaged ranges, by their starts. They may overlap. */
    private final NavigableMap<Long, Long> damage = new ConcurrentSkipListMap<>();

    public SalvagingImage(BackupImage image) {
        this.image = image;
    }

    @Override
    public long bytes() {
        return image.bytes();
    }

    @Override
    public byte[] read(long offset, int length) {
        try {
            return image.read(offset, length);
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
        }
        byte[] data = new byte[length];
        for (long at = offset, end; at < offset + length; at = end) {
            end = Math.min(offset + length, (at / SLICE_BYTES + 1) * SLICE_BYTES);
            try {
                byte[] slice = image.read(at, (int) (end - at));
                System.arraycopy(slice, 0, data, (int) (at - offset), slice.length);
            } catch (StorageException e) {
                e.rethrowUnlessAboutObject();
                damage.merge(at, end, Math::max);
            }
        }
        return data;
    }

    /** Also skips the range of a damaged index page. */
    @Override
    public long skipZeros(long offset) {
        try {
            return image.skipZeros(offset);
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
            long end = Math.min(bytes(), (offset / IndexPage.BYTES + 1) * IndexPage.BYTES);
            damage.merge(offset, end, Math::max);
            return end;
        }
    }

    /** The ranges that have been replaced with zeros so far, in ascending order. */
    public List<Range> damage() {
        List<Range> ranges = new ArrayList<>();
        damage.forEach((start, end) -> {
            Range last = ranges.isEmpty() ? null : ranges.getLast();
            if (last != null && start <= last.offset + last.length) {
                ranges.set(
                        ranges.size() - 1,
                        new Range(last.offset, Math.max(last.length, end - last.offset)));
            } else {
                ranges.add(new Range(start, end - start));
            }
        });
        return ranges;
    }

    @Override
    public void close() {
        image.close();
    }
}
