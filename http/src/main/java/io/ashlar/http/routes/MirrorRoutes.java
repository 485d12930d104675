package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.mirrors.PeerClient;
import io.ashlar.control.mirrors.PeerOperations;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.metadata.model.Names;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Requests about mirrors, from operators and from peers. */
final class MirrorRoutes {
    private MirrorRoutes() {}

    static void add(Routes routes, Operations ops, AuditEvents audit) {
        String peer = "/v1/mirror-peers/{peer}";
        routes.named("/v1/mirror-peers", r -> ops.pairing.list(), Schemas.MirrorPeer::name);
        routes.raw(
                "POST",
                peer + "/invitation",
                (r, p) ->
                        ApiResponse.secret(
                                200,
                                ops.pairing.invite(
                                        p.get("peer"), r.body(Schemas.InvitePeer.class))));
        routes.add(
                "PUT",
                peer,
                (r, p) -> ops.pairing.add(p.get("peer"), r.body(Schemas.AddPeer.class)));
        routes.add(
                "PATCH",
                peer,
                (r, p) -> ops.pairing.change(p.get("peer"), r.body(Schemas.ChangePeer.class)));
        routes.delete(peer, (r, p) -> ops.pairing.remove(p.get("peer"), r.flag("force")));

        String one = "/v1/mirrors/{mirror}";
        routes.named("/v1/mirrors", r -> ops.mirrors.list(), Schemas.MirrorStatus::name);
        routes.get(one, (r, p) -> ops.mirrors.show(p.get("mirror")));
        routes.add(
                "PUT",
                one,
                (r, p) -> ops.mirrors.set(p.get("mirror"), r.body(Schemas.SetMirror.class)));
        routes.delete(one, (r, p) -> ops.mirrors.delete(p.get("mirror"), r.flag("force")));
        routes.add("POST", one + "/sync", (r, p) -> ops.mirrors.sync(p.get("mirror")));
        routes.add("POST", one + "/failover", (r, p) -> ops.mirrors.failOver(p.get("mirror")));
        routes.add(
                "POST",
                one + "/promote",
                (r, p) -> ops.mirrors.promote(p.get("mirror"), r.flag("force")));
        routes.add("POST", one + "/accept", (r, p) -> ops.mirrors.accept(p.get("mirror")));
        routes.add("POST", one + "/resync", (r, p) -> ops.mirrors.resync(p.get("mirror")));
        routes.add(
                "POST",
                one + "/rehearse",
                (r, p) ->
                        ops.mirrors.rehearse(
                                p.get("mirror"), r.body(Schemas.RehearseMirror.class)));
        routes.add("POST", one + "/verify", (r, p) -> ops.mirrors.verify(p.get("mirror")));

        routes.addData(
                "POST",
                "/v1/peer/pairing",
                (r, p) -> {
                    Caller.OfPeer caller = r.caller().peer();
                    UUID cluster = ops.pairing.accept(r.body(Schemas.PeerPairing.class), caller);
                    audit.record(r, Map.of("cluster", cluster.toString()));
                    return ApiResponse.empty();
                });
        addForPeers(routes, ops.mirrorPeers, audit);
    }

    private static void addForPeers(Routes routes, PeerOperations peers, AuditEvents audit) {
        String one = "/v1/peer/mirrors/{id}";
        routes.get(one, (r, p) -> peers.report(r.caller().peer(), id(p.get("id"))));
        routes.addData(
                "POST",
                one,
                (r, p) -> {
                    Caller.OfPeer caller = r.caller().peer();
                    var offer = r.body(Schemas.PeerOffer.class);
                    if (peers.accept(caller, id(p.get("id")), offer)) {
                        audit.record(r, Map.of("mirror", String.valueOf(offer.name())));
                    }
                    return ApiResponse.empty();
                });
        routes.get(
                one + "/points/{point}",
                (r, p) -> peers.attributes(r.caller().peer(), id(p.get("id")), id(p.get("point"))));
        routes.get(
                one + "/snapshots/{key}",
                (r, p) -> peers.snapshots(r.caller().peer(), id(p.get("id")), id(p.get("key"))));

        String volume = one + "/points/{point}/{key}";
        routes.get(
                volume + "/extents",
                (r, p) ->
                        peers.extents(
                                r.caller().peer(),
                                volume(p),
                                Optional.ofNullable(r.query("base")).map(MirrorRoutes::id),
                                r.bytes("offset")));
        routes.addData(
                "GET",
                volume + "/data",
                (r, p) ->
                        new ApiResponse(
                                200,
                                ApiResponse.BINARY,
                                peers.data(
                                        r.caller().peer(),
                                        volume(p),
                                        String.valueOf(r.query("ranges")))));
        routes.get(
                volume + "/digest",
                (r, p) -> peers.digest(r.caller().peer(), volume(p), r.bytes("offset")));
    }

    private static PeerClient.Remote volume(Routes.PathParameters path) {
        return new PeerClient.Remote(
                id(path.get("id")), id(path.get("point")), id(path.get("key")));
    }

    private static UUID id(String text) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException _) {
            throw ControlException.invalid(Names.quoted(text) + " is not an id", "give a UUID");
        }
    }
}
