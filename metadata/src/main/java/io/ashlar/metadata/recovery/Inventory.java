package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a node knows about its disks without opening a device.
 *
 * @param node with its addresses, and without devices
 * @param log the state at the end of its Raft log; the last entries may be uncommitted
 * @param timeline of the committed entries that it has acted on
 */
public record Inventory(
        NodeRecord node, Optional<SavedState> log, Timeline timeline, List<Device> devices) {

    public Inventory {
        devices = List.copyOf(devices);
    }

    public enum Condition {
        USABLE,
        /** Its disk is not mounted, or cannot be read. */
        ABSENT,
        FAILED
    }

    /**
     * @param description its directory; or, if it is not usable, the reason
     * @param timeline of the stamp's generation, as far as the device may have taken part in it
     * @param export the newest one on its disk
     */
    public record Device(
            DeviceId id,
            Condition condition,
            String description,
            Stamp stamp,
            Timeline timeline,
            Optional<SavedState> export) {

        public boolean isUsable() {
            return condition == Condition.USABLE;
        }
    }

    public Stream<Device> usable() {
        return devices.stream().filter(Device::isUsable);
    }

    /** The Raft log and the exports. */
    public Stream<SavedState> states() {
        return Stream.concat(log.stream(), usable().flatMap(device -> device.export().stream()));
    }

    /** The newest generation that the node or one of its devices knows of. */
    long newestGeneration() {
        Stream<Long> stamped =
                devices.stream()
                        .flatMap(each ->
                                Stream.concat(
                                        Stream.of(each.stamp.generation()),
                                        each.stamp.planned().stream()));
        return Stream.concat(stamped, states().map(each -> each.export().generation()))
                .reduce(0L, Math::max);
    }

    /** Without the selected devices. */
    Inventory without(Predicate<DeviceId> isLeftOut) {
        return new Inventory(
                node,
                log,
                timeline,
                devices.stream().filter(each -> !isLeftOut.test(each.id())).toList());
    }
}
