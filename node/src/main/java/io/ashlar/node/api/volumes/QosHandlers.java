package io.ashlar.node.api.volumes;

import io.ashlar.api.VolumeSchemas;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Pool;
import io.ashlar.metadata.state.QosLimits;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import org.jspecify.annotations.Nullable;

/** IOPS and bandwidth limits of volumes and pools. */
public final class QosHandlers {
    private final ControlAccess control;

    public QosHandlers(ControlAccess control) {
        this.control = control;
    }

    public void addRoutes(Routes routes) {
        routes.add(
                "PUT",
                "/v1/volumes/{volume}/qos",
                (r, p) ->
                        ApiResponse.ok(
                                limitVolume(p.get("volume"), r.body(VolumeSchemas.Qos.class))));
        routes.add(
                "DELETE",
                "/v1/volumes/{volume}/qos",
                (r, p) -> {
                    freeVolume(p.get("volume"));
                    return ApiResponse.empty();
                });
        routes.add(
                "PUT",
                "/v1/pools/{pool}/qos",
                (r, p) ->
                        ApiResponse.ok(limitPool(p.get("pool"), r.body(VolumeSchemas.Qos.class))));
        routes.add(
                "DELETE",
                "/v1/pools/{pool}/qos",
                (r, p) -> {
                    freePool(p.get("pool"));
                    return ApiResponse.empty();
                });
    }

    /** Sets a volume's limits; an omitted one is unlimited. */
    VolumeSchemas.Qos limitVolume(String name, VolumeSchemas.Qos wanted) {
        VolumeRecord volume = VolumeHandlers.named(control.current(), name);
        QosLimits limits = limits(wanted);
        control.submit(new Command.LimitVolume(volume.id(), limits));
        return view(limits);
    }

    void freeVolume(String name) {
        VolumeRecord volume = VolumeHandlers.named(control.current(), name);
        control.submit(new Command.LimitVolume(volume.id(), QosLimits.NONE));
    }

    /** Sets the limits of all volumes of a pool together. */
    VolumeSchemas.Qos limitPool(String name, VolumeSchemas.Qos wanted) {
        Pool pool = pool(control.current(), name);
        QosLimits limits = limits(wanted);
        control.submit(new Command.LimitPool(pool.id(), limits));
        return view(limits);
    }

    void freePool(String name) {
        Pool pool = pool(control.current(), name);
        control.submit(new Command.LimitPool(pool.id(), QosLimits.NONE));
    }

    private static Pool pool(ControlState state, String name) {
        return state.poolNamed(name)
                .orElseThrow(() ->
                        ApiException.notFound(
                                "there is no pool '" + name + "'",
                                "list the pools with 'ashlar pool list'"));
    }

    private static QosLimits limits(VolumeSchemas.Qos wanted) {
        QosLimits limits =
                new QosLimits(
                        orZero(wanted.iops()),
                        orZero(wanted.bytesPerSecond()),
                        orZero(wanted.burstSeconds()));
        if (limits.isNone()) {
            throw ApiException.invalid(
                    "neither 'iops' nor 'bytesPerSecond' is given",
                    "give a limit, or delete the limits to have none");
        }
        String problem = limits.problem();
        if (problem != null) {
            int semicolon = problem.lastIndexOf("; ");
            throw ApiException.invalid(
                    problem.substring(0, semicolon), problem.substring(semicolon + 2));
        }
        return limits;
    }

    private static long orZero(@Nullable Long value) {
        return value == null ? 0 : value;
    }

    /** Null if nothing is limited. */
    public static VolumeSchemas.@Nullable Qos viewIfAny(QosLimits limits) {
        return limits.isNone() ? null : view(limits);
    }

    private static VolumeSchemas.Qos view(QosLimits limits) {
        return new VolumeSchemas.Qos(
                limits.iops() == 0 ? null : limits.iops(),
                limits.bytesPerSecond() == 0 ? null : limits.bytesPerSecond(),
                limits.burstSeconds() == 0 ? null : limits.burstSeconds());
    }
}
