package io.ashlar.metadata.volumes.rules;

import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.QosSettings;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Optional;

/** Commands about the QoS settings of volumes and pools. */
public final class QosRules {
    private static final long LATENCY_MICROS_MIN = 500;
    private static final long LATENCY_MICROS_MAX = 1_000_000;
    private static final long FLASH_LATENCY_MICROS = 3_000;
    private static final long HDD_LATENCY_MICROS = 50_000;

    private QosRules() {}

    static Result limitVolume(Step step, VolumeCommand.LimitVolume command) {
        ControlState state = step.state();
        VolumeRecord volume = step.volume(command.volume());
        Rejection.requireValid("volume " + volume.name() + ": ", command.limits().problem());
        return step.applied(state.withQos(state.qos().with(command.volume(), command.limits())));
    }

    public static Result limitPool(Step step, ClusterCommand.LimitPool command) {
        ControlState state = step.state();
        Pool pool = step.pool(command.pool());
        Rejection.requireValid("pool " + pool.name() + ": ", command.limits().problem());
        return step.applied(state.withQos(state.qos().withPool(command.pool(), command.limits())));
    }

    static Result prioritize(Step step, VolumeCommand.PrioritizeVolume command) {
        ControlState state = step.state();
        VolumeRecord volume = step.volume(command.volume());
        Rejection.requireValid("volume " + volume.name() + ": ", command.priority().problem());
        QosSettings qos = state.qos().with(volume.id(), command.priority());
        Pool pool = state.pools().get(volume.pool());
        if (pool != null
                && qos.latencyTarget(pool.id()) == 0
                && !command.priority().equals(VolumePriority.DEFAULT)) {
            qos =
                    qos.withLatencyTarget(
                            pool.id(),
                            mayUseHdds(state, pool) ? HDD_LATENCY_MICROS : FLASH_LATENCY_MICROS);
        }
        return step.applied(state.withQos(qos));
    }

    private static boolean mayUseHdds(ControlState state, Pool pool) {
        Optional<DeviceClass> hdd = Optional.of(DeviceClass.HDD);
        return pool.layout().deviceClass().isPresent()
                ? pool.layout().deviceClass().equals(hdd)
                : state.servers().stream()
                        .anyMatch(node ->
                                node.devices().stream()
                                        .anyMatch(device -> node.classOf(device).equals(hdd)));
    }

    public static Result setLatency(Step step, ClusterCommand.SetPoolLatency command) {
        ControlState state = step.state();
        Pool pool = step.pool(command.pool());
        long micros = command.micros();
        if (micros != 0 && (micros < LATENCY_MICROS_MIN || micros > LATENCY_MICROS_MAX)) {
            throw Rejection.invalid(
                    "a latency target of " + micros + " microseconds; use 0.5 ms to 1 s");
        }
        return step.applied(state.withQos(state.qos().withLatencyTarget(pool.id(), micros)));
    }
}
