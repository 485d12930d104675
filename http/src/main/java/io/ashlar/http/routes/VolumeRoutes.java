package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.ClientInput;

/** Volumes and the trash. */
final class VolumeRoutes {
    private VolumeRoutes() {}

    static void add(Routes routes, Operations ops) {
        String one = "/v1/volumes/{volume}";
        routes.numbered("/v1/volumes", r -> ops.volumes.list(r.query("label")), Schemas.Volume::id);
        routes.raw(
                "POST",
                "/v1/volumes",
                (r, p) ->
                        ApiResponse.of(
                                ops.volumes.createOrFind(r.body(Schemas.CreateVolume.class))));
        routes.get(one, (r, p) -> ops.volumes.show(p.get("volume")));
        routes.add(
                "PATCH",
                one,
                (r, p) ->
                        ops.resizes.resize(
                                p.get("volume"),
                                r.body(Schemas.ResizeVolume.class),
                                ClientInput::isCurrentClosed));
        routes.delete(
                one,
                (r, p) ->
                        ops.volumes.delete(
                                p.get("volume"),
                                r.flag("now"),
                                r.flag("defer"),
                                r.flag("ifUnmapped")));
        routes.delete(
                one + "/reservations", (r, p) -> ops.volumes.clearReservations(p.get("volume")));
        routes.delete(
                one + "/write-protection", (r, p) -> ops.volumes.clearProtection(p.get("volume")));
        routes.add(
                "PUT",
                one + "/name",
                (r, p) -> ops.volumes.rename(p.get("volume"), r.body(Schemas.RenameVolume.class)));
        routes.add(
                "PATCH",
                one + "/labels",
                (r, p) -> ops.volumes.label(p.get("volume"), r.body(Schemas.LabelVolume.class)));
        routes.add(
                "PUT",
                one + "/settings",
                (r, p) ->
                        ops.durability.set(p.get("volume"), r.body(Schemas.VolumeSettings.class)));
        routes.add(
                "PUT",
                one + "/qos",
                (r, p) -> ops.qos.limitVolume(p.get("volume"), r.body(Schemas.Qos.class)));
        routes.add(
                "PUT",
                one + "/priority",
                (r, p) -> ops.qos.prioritize(p.get("volume"), r.body(Schemas.Priority.class)));
        routes.delete(one + "/qos", (r, p) -> ops.qos.freeVolume(p.get("volume")));
        routes.add(
                "POST",
                one + "/move",
                (r, p) -> ops.owners.move(p.get("volume"), r.body(Schemas.MoveVolume.class)));
        routes.get(one + "/protection", (r, p) -> ops.protection.of(p.get("volume")));
        routes.get(one + "/fence-proof", (r, p) -> ops.owners.proof(p.get("volume")));
        routes.get(
                "/v1/local/volumes/{id}/fence-proof", (r, p) -> ops.owners.localProof(p.get("id")));

        routes.numbered("/v1/trash", r -> ops.trash.list(), Schemas.TrashedVolume::id);
        routes.numbered(
                "/v1/deleted-volumes", r -> ops.trash.listDeleted(), Schemas.DeletedVolume::id);
        routes.add(
                "POST",
                "/v1/trash/{volume}/restore",
                (r, p) -> ops.trash.restore(p.get("volume"), r.body(Schemas.RestoreVolume.class)));
        routes.delete("/v1/trash/{volume}", (r, p) -> ops.trash.purge(p.get("volume")));
    }
}
