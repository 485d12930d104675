package io.ashlar.metadata.cluster;

import io.ashlar.common.DeviceId;
import io.ashlar.common.data.DeviceClass;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node reports about itself.
 *
 * @param isWitness whether it only votes, and has no devices and no portals
 * @param site by its configuration; empty for none
 * @param classes of its devices, configured or detected
 */
public record NodeTraits(boolean isWitness, String site, SortedMap<DeviceId, DeviceClass> classes) {
    /** The traits of a node that has reported none. */
    public static final NodeTraits NONE = new NodeTraits(false, "", Collections.emptySortedMap());

    public NodeTraits {
        classes = Collections.unmodifiableSortedMap(new TreeMap<>(classes));
    }
}
