package io.ashlar.simulation.recovery;

import io.ashlar.simulation.check.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that no foreign device changes. It reads no stamp: a device belongs to the generation that
 * has last written to it, and to those whose recoveries have surveyed it since.
 */
final class ForeignDeviceCheck {
    static final String NAME = "foreign devices";

    private final Map<StampedDisk, Set<Long>> generations = new HashMap<>();
    private final Map<Long, Set<StampedDisk>> formatted = new HashMap<>();
    private final Map<StampedDisk, Long> changes = new HashMap<>();

    /** Counts the changes to the devices of these nodes. */
    long changes(List<RecoverableNode> nodes) {
        return nodes.stream()
                .flatMap(node -> node.disks.stream())
                .mapToLong(disk -> changes.getOrDefault(disk, 0L))
                .sum();
    }

    void onFormatted(StampedDisk disk, long generation) {
        generations.put(disk, new HashSet<>(Set.of(generation)));
        formatted.computeIfAbsent(generation, _ -> new HashSet<>()).add(disk);
    }

    Set<StampedDisk> formattedBy(long generation) {
        return formatted.getOrDefault(generation, Set.of());
    }

    /**
     * A recovery is about to be applied to the devices that it has surveyed.
     *
     * @return the generations to which all of them belong
     */
    Set<Long> onListed(List<StampedDisk> listed, long generation) {
        Set<Long> common = new TreeSet<>(generations.get(listed.getFirst()));
        listed.forEach(disk -> common.retainAll(generations.get(disk)));
        if (common.isEmpty()) {
            throw new Violation(NAME, "a recovery lists devices of several histories: " + listed);
        }
        listed.forEach(disk -> generations.get(disk).add(generation));
        return common;
    }

    void onStamp(StampedDisk disk, long generation) {
        changes.merge(disk, 1L, Long::sum);
        if (!generations.get(disk).contains(generation)) {
            throw new Violation(
                    NAME,
                    "generation %s changes %s, which belongs to %s"
                            .formatted(generation, disk, generations.get(disk)));
        }
    }

    /** Its contents or its state export change. */
    void onWrite(StampedDisk disk, long generation) {
        onStamp(disk, generation);
        generations.get(disk).removeIf(other -> other != generation);
    }
}
