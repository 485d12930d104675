package io.ashlar.simulation.recovery;

import static io.ashlar.simulation.world.SimWorld.MILLI;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Stamp;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import java.util.Optional;
import java.util.function.Consumer;

/** A data disk with its stamp and its newest state export. */
final class StampedDisk {
    private static final SimDisk.Settings FAST =
            new SimDisk.Settings(1, MILLI, 1, MILLI, 0, MILLI, SimDisk.Flaw.NONE);

    final SimDisk contents;
    boolean isMounted = true;
    Stamp stamp;
    Optional<StateExport> export = Optional.empty();

    /**
     * @param onWrite is called before each batch of writes to its contents
     */
    StampedDisk(
            SimWorld world,
            NodeId node,
            DeviceId id,
            long generation,
            Consumer<StampedDisk> onWrite) {
        contents = new SimDisk(world, FAST, node, id, (_, _) -> onWrite.accept(this));
        stamp = Stamp.of(generation);
    }

    DeviceId id() {
        return contents.id();
    }

    /**
     * @param acted the timeline of its node, if that has a Raft log of the stamp's generation
     */
    Inventory.Device describe(Timeline acted) {
        if (!isMounted) {
            return new Inventory.Device(
                    id(),
                    Inventory.Condition.ABSENT,
                    "not mounted",
                    Stamp.of(0),
                    Timeline.NONE,
                    Optional.empty());
        }
        Timeline exported =
                export.filter(each -> each.generation() == stamp.generation())
                        .map(each -> each.state().timeline())
                        .orElse(Timeline.NONE);
        return new Inventory.Device(
                id(),
                Inventory.Condition.USABLE,
                "/data",
                stamp,
                acted.index() > exported.index() ? acted : exported,
                export.map(each -> new SavedState(each, "a state export", false)));
    }

    @Override
    public String toString() {
        return "disk " + id().value().getLeastSignificantBits() + " of " + contents.node();
    }
}
