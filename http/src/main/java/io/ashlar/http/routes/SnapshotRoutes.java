package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.http.contract.ApiResponse;

/** Snapshots, clones and schedules. */
final class SnapshotRoutes {
    private SnapshotRoutes() {}

    static void add(Routes routes, Operations ops) {
        String one = "/v1/volumes/{volume}/snapshots/{snapshot}";
        routes.named(
                "/v1/snapshots",
                r ->
                        ops.snapshots.list(
                                r.query("volume"),
                                r.query("label"),
                                r.query("name"),
                                r.query("id")),
                s -> s.volume() + " " + s.created() + " " + s.name());
        routes.raw(
                "POST",
                "/v1/snapshots",
                (r, p) ->
                        ApiResponse.of(
                                ops.snapshots.createOrFind(r.body(Schemas.CreateSnapshot.class))));
        routes.get(one, (r, p) -> ops.snapshots.show(p.get("volume"), p.get("snapshot")));
        routes.add(
                "PATCH",
                one,
                (r, p) ->
                        ops.snapshots.change(
                                p.get("volume"),
                                p.get("snapshot"),
                                r.body(Schemas.ChangeSnapshot.class)));
        routes.delete(
                one,
                (r, p) ->
                        ops.snapshots.delete(p.get("volume"), p.get("snapshot"), r.flag("defer")));
        routes.add(
                "PATCH",
                one + "/labels",
                (r, p) ->
                        ops.snapshots.label(
                                p.get("volume"),
                                p.get("snapshot"),
                                r.body(Schemas.LabelVolume.class)));
        routes.add(
                "PUT",
                one + "/lock",
                (r, p) ->
                        ops.snapshots.lock(
                                p.get("volume"),
                                p.get("snapshot"),
                                r.body(Schemas.LockSnapshot.class)));
        routes.add(
                "POST",
                one + "/rollback",
                (r, p) ->
                        ops.snapshots.rollBack(
                                p.get("volume"),
                                p.get("snapshot"),
                                r.body(Schemas.RollBack.class)));
        routes.add(
                "POST",
                "/v1/volumes/{volume}/rewind",
                (r, p) -> ops.snapshots.rewind(p.get("volume"), r.body(Schemas.Rewind.class)));

        routes.raw(
                "POST",
                one + "/clone",
                (r, p) ->
                        ApiResponse.of(
                                ops.clones.clone(
                                        p.get("volume"),
                                        p.get("snapshot"),
                                        r.body(Schemas.CloneVolume.class))));
        routes.raw(
                "POST",
                "/v1/volumes/{volume}/clone",
                (r, p) ->
                        ApiResponse.of(
                                ops.clones.clone(
                                        p.get("volume"), null, r.body(Schemas.CloneVolume.class))));

        routes.named("/v1/schedules", r -> ops.schedules.list(), Schemas.Schedule::name);
        routes.add(
                "PUT",
                "/v1/schedules/{schedule}",
                (r, p) -> ops.schedules.set(p.get("schedule"), r.body(Schemas.SetSchedule.class)));
        routes.delete(
                "/v1/schedules/{schedule}", (r, p) -> ops.schedules.delete(p.get("schedule")));
    }
}
