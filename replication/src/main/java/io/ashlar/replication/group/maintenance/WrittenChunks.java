package io.ashlar.replication.group.maintenance;

import io.ashlar.common.VolumeId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The chunks that a primary has written since they were last taken. Owned by the group's shard. */
final class WrittenChunks {
    /**
     * @param first the volume's first chunk in the group
     * @param bits one for each of its chunks there
     */
    private record OfVolume(long first, BitSet bits) {}

    private final int groupCount;
    private final Map<VolumeId, OfVolume> volumes = new HashMap<>();

    /**
     * @param groupCount the pool's; the indexes of a volume's chunks in a group are this far apart
     */
    WrittenChunks(int groupCount) {
        this.groupCount = Math.max(1, groupCount);
    }

    void add(VolumeId id, long index) {
        OfVolume volume = volumes.get(id);
        // A volume that moves to this pool again may have other chunks here than before.
        if (volume == null || volume.first != index % groupCount) {
            volume = new OfVolume(index % groupCount, new BitSet());
            volumes.put(id, volume);
        }
        volume.bits.set(Math.toIntExact(index / groupCount));
    }

    /** Returns the indexes by volume, and forgets them. */
    SortedMap<VolumeId, List<Long>> take() {
        SortedMap<VolumeId, List<Long>> taken = new TreeMap<>();
        volumes.forEach((id, volume) ->
                taken.put(
                        id,
                        volume.bits.stream()
                                .mapToObj(bit -> volume.first + (long) bit * groupCount)
                                .toList()));
        volumes.clear();
        return taken;
    }
}
