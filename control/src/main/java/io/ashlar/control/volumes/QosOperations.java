package io.ashlar.control.volumes;

import io.ashlar.api.Schemas;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.views.ClusterViews;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The QoS limits, priorities and latency targets of volumes and pools. */
public record QosOperations(ControlAccess control) {

    /** Sets a volume's limits; an omitted one is unlimited. */
    public Schemas.Qos limitVolume(String name, Schemas.Qos wanted) {
        VolumeRecord volume = Lookup.volume(control.current(), name);
        QosLimits limits = limits(wanted);
        control.submit(new VolumeCommand.LimitVolume(volume.id(), limits));
        return ClusterViews.qos(limits);
    }

    public void freeVolume(String name) {
        VolumeRecord volume = Lookup.volume(control.current(), name);
        control.submit(new VolumeCommand.LimitVolume(volume.id(), QosLimits.NONE));
    }

    /** Sets the limits of all volumes of a pool together. */
    public Schemas.Qos limitPool(String name, Schemas.Qos wanted) {
        Pool pool = Lookup.pool(control.current(), name);
        QosLimits limits = limits(wanted);
        control.submit(new ClusterCommand.LimitPool(pool.id(), limits));
        return ClusterViews.qos(limits);
    }

    public void freePool(String name) {
        Pool pool = Lookup.pool(control.current(), name);
        control.submit(new ClusterCommand.LimitPool(pool.id(), QosLimits.NONE));
    }

    public Schemas.Priority prioritize(String name, Schemas.Priority wanted) {
        VolumeRecord volume = Lookup.volume(control.current(), name);
        var priority =
                new VolumePriority(
                        Objects.requireNonNullElse(
                                wanted.weight(), VolumePriority.DEFAULT.weight()),
                        orZero(wanted.reservedIops()));
        control.submit(new VolumeCommand.PrioritizeVolume(volume.id(), priority));
        return ClusterViews.priority(priority);
    }

    public Schemas.LatencyTarget setLatency(String name, Schemas.LatencyTarget wanted) {
        Pool pool = Lookup.pool(control.current(), name);
        control.submit(new ClusterCommand.SetPoolLatency(pool.id(), orZero(wanted.micros())));
        return wanted;
    }

    private static QosLimits limits(Schemas.Qos wanted) {
        QosLimits limits =
                new QosLimits(
                        orZero(wanted.iops()),
                        orZero(wanted.bytesPerSecond()),
                        orZero(wanted.burstSeconds()));
        if (limits.isNone()) {
            throw ControlException.invalid(
                    "neither 'iops' nor 'bytesPerSecond' is given",
                    "give a limit, or delete the limits to have none");
        }
        String problem = limits.problem();
        if (problem != null) {
            throw ControlException.invalid(problem);
        }
        return limits;
    }

    private static long orZero(@Nullable Long value) {
        return value == null ? 0 : value;
    }
}
