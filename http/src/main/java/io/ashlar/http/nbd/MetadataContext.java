package io.ashlar.http.nbd;

import io.ashlar.api.Schemas;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The allocated blocks of an export, or those that differ from another snapshot. It keeps one page
 * of extents, because clients ask for them one by one. Not thread-safe.
 */
final class MetadataContext {
    static final String ALLOCATION = "base:allocation";

    /** Followed by the base's name. Backup programs know this namespace from QEMU. */
    static final String CHANGES = "qemu:dirty-bitmap:";

    private static final int HOLE_AND_ZERO = 3;
    private static final int DIRTY = 1;

    /** A range with one state. */
    record Descriptor(int length, int flags) {}

    private final Export export;
    private final @Nullable String base;

    /** The cached page: the flags from each offset on, up to {@link #end}. */
    private final NavigableMap<Long, Integer> states = new TreeMap<>();

    private long end;

    private MetadataContext(Export export, @Nullable String base) {
        this.export = export;
        this.base = base;
    }

    /** Empty if there is no context of that name. */
    static Optional<MetadataContext> find(Export export, String name) throws NbdException {
        if (name.equals(ALLOCATION)) {
            return Optional.of(new MetadataContext(export, null));
        }
        return name.startsWith(CHANGES)
                ? Optional.of(
                        new MetadataContext(export, export.base(name.substring(CHANGES.length()))))
                : Optional.empty();
    }

    /** Describes a prefix of the range, with at least one descriptor. */
    List<Descriptor> describe(long offset, long length, int descriptorsMax) throws NbdException {
        if (states.isEmpty() || offset < states.firstKey() || offset >= end) {
            load(offset);
        }
        long stop = Math.min(offset + length, end);
        List<Descriptor> descriptors = new ArrayList<>();
        for (long at = offset; at < stop && descriptors.size() < descriptorsMax; ) {
            long next = Math.min(stop, Objects.requireNonNullElse(states.higherKey(at), stop));
            descriptors.add(new Descriptor((int) (next - at), states.floorEntry(at).getValue()));
            at = next;
        }
        return descriptors;
    }

    private void load(long offset) throws NbdException {
        Schemas.Extents page = export.extents(base, offset);
        int unlisted = base == null ? HOLE_AND_ZERO : 0;
        states.clear();
        states.put(offset, unlisted);
        for (Schemas.Extent extent : page.extents()) {
            int allocation = extent.kind().equals("data") ? 0 : HOLE_AND_ZERO;
            states.put(extent.offset(), base == null ? allocation : DIRTY);
            states.put(extent.offset() + extent.length(), unlisted);
        }
        end = Objects.requireNonNullElse(page.next(), export.bytes());
    }
}
