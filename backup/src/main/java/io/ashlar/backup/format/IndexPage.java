package io.ashlar.backup.format;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Locates the slices of one GiB of a volume. A slice without a location is zeros. */
public final class IndexPage {
    public static final int SLICE_BYTES = 64 << 10;
    public static final int SLICES = 1 << 14;
    public static final long BYTES = (long) SLICES * SLICE_BYTES;

    private final @Nullable Location[] slices = new Location[SLICES];
    private final BitSet present = new BitSet();

    public @Nullable Location get(int slice) {
        return slices[slice];
    }

    public void set(int slice, @Nullable Location location) {
        slices[slice] = location;
        present.set(slice, location != null);
    }

    /** The slices that have a location. Returns a copy. */
    public BitSet present() {
        return (BitSet) present.clone();
    }

    /** The bytes that the slices occupy in each pack. */
    public SortedMap<ObjectId, Integer> bytesByPack() {
        SortedMap<ObjectId, Integer> bytes = new TreeMap<>();
        for (Location location : slices) {
            if (location != null) {
                bytes.merge(location.pack(), location.length(), Integer::sum);
            }
        }
        return bytes;
    }

    public byte[] encode() {
        return Encoding.encode(out -> {
            out.writeInt(present.cardinality());
            for (int slice = 0; slice < SLICES; slice++) {
                Location location = slices[slice];
                if (location != null) {
                    out.writeShort(slice);
                    Encoding.write(out, location);
                }
            }
        });
    }

    public static IndexPage decode(byte[] bytes) {
        return Encoding.decode(
                bytes,
                "an index page",
                in -> {
                    IndexPage page = new IndexPage();
                    Map<ObjectId, ObjectId> packs = new HashMap<>();
                    for (int count = in.readInt(); count > 0; count--) {
                        int slice = in.readUnsignedShort();
                        ObjectId pack = packs.computeIfAbsent(ObjectId.read(in), id -> id);
                        page.set(slice, new Location(pack, in.readInt(), in.readInt()));
                    }
                    return page;
                });
    }
}
