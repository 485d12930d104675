package io.ashlar.node.devices;

import io.ashlar.common.DeviceId;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Which devices a node may change. One that is neither admitted nor foreign was mounted after the
 * stamps were read, and is left alone until the next start.
 *
 * @param generation with which new devices are stamped; empty if none may be formatted
 * @param foreign the devices that stay closed, each with the volumes that it may have data of
 * @param isFormerNode whether the node has run before, so that an empty directory may be the mount
 *     point of a disk with data
 */
public record Admission(
        OptionalLong generation,
        Predicate<DeviceId> admitted,
        Map<DeviceId, List<String>> foreign,
        boolean isFormerNode) {
    public static final Admission NEW_CLUSTER =
            new Admission(OptionalLong.of(0), _ -> true, Map.of(), false);
}
