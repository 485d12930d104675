package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.mirrors.PeerClient;
import io.ashlar.http.client.NodeClient;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.ClientInput;
import io.ashlar.http.contract.Contract;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The routes that are more than a call of one method in {@link Operations}: they forward a request,
 * write their own audit entry, or do not speak JSON. {@link Routes} calls each by its {@code
 * operationId}, with the path's parameters.
 */
final class Handlers {
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final int AUDIT_ENTRIES_DEFAULT = 100;
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(30);

    /** Covers closing the old device and formatting the new one. */
    private static final Duration REPLACE_TIMEOUT = Duration.ofSeconds(60);

    private final Operations operations;
    private final NodeClient nodes;
    private final SupportBundles bundles;
    private final AuditEvents audit;
    private final ExportAudit exports;

    Handlers(Operations operations, NodeClient nodes, SupportBundles bundles, AuditEvents audit) {
        this.operations = operations;
        this.nodes = nodes;
        this.bundles = bundles;
        this.audit = audit;
        exports = new ExportAudit(operations.control, operations.local.clock(), audit);
    }

    // ---- the cluster

    ApiResponse showContract(ApiRequest request) {
        return ApiResponse.ok(Contract.document());
    }

    ApiResponse showMetrics(ApiRequest request) {
        byte[] text = operations.monitoring.health.metrics().getBytes(StandardCharsets.UTF_8);
        return new ApiResponse(200, PROMETHEUS_TEXT, text);
    }

    /** The newest entries, in chronological order; older ones are only in the nodes' logs. */
    ApiResponse listAudit(ApiRequest request) {
        int kept = Limits.AUDIT_ENTRIES_MAX + Limits.DISPLACED_AUDIT_ENTRIES_MAX;
        int limit = request.query("limit", 1, kept, AUDIT_ENTRIES_DEFAULT);
        List<AuditEntry> all = operations.control.current().administration().wholeAudit();
        List<AuditEntry> newest = all.subList(Math.max(0, all.size() - limit), all.size());
        return ApiResponse.ok(newest.stream().map(AuditSummary::view).toList());
    }

    ApiResponse makeSupportBundle(ApiRequest request) {
        return bundles.ofCluster();
    }

    ApiResponse makeLocalSupportBundle(ApiRequest request) {
        return bundles.ofThisNode(request);
    }

    /** Forwards the request if the device belongs to another node. */
    ApiResponse replaceDevice(ApiRequest request, String node, String device) {
        var body = request.body(Schemas.ReplaceDevice.class);
        String path = request.path() + (ChangeRequest.isCurrentDryRun() ? "?dryRun=true" : "");
        return operations
                .cluster
                .devices
                .otherNode(node, device)
                .map(other -> nodes.post(other, path, body, REPLACE_TIMEOUT))
                .or(() ->
                        operations.cluster.devices.replace(node, device, body).map(ApiResponse::ok))
                .orElseGet(ApiResponse::empty);
    }

    ApiResponse takeRecoveryStep(ApiRequest request) {
        var step = request.body(Schemas.RecoveryStep.class);
        return new ApiResponse(
                200,
                ApiResponse.BINARY,
                operations.cluster.recovery.takeStep(step, request.caller()));
    }

    // ---- volumes and their contents

    ApiResponse resizeVolume(ApiRequest request, String volume) {
        var body = request.body(Schemas.ResizeVolume.class);
        return ApiResponse.ok(
                operations.storage.resizes.resize(volume, body, ClientInput::isCurrentClosed));
    }

    ApiResponse listMappings(ApiRequest request) {
        return Pages.named(
                request, operations.storage.hosts.mappings(), m -> m.host() + " " + m.volume());
    }

    ApiResponse listSnapshots(ApiRequest request) {
        var all =
                operations.storage.snapshots.list(
                        request.query("volume"),
                        request.query("label"),
                        request.query("name"),
                        request.query("id"));
        return Pages.named(request, all, s -> s.volume() + " " + s.created() + " " + s.name());
    }

    ApiResponse readSnapshot(ApiRequest request, String volume, String snapshot) {
        int lengthMax = SnapshotContents.PIECE_BYTES_MAX;
        int length = request.query("length", 1, lengthMax, lengthMax);
        var piece =
                operations.storage.contents.data(volume, snapshot, request.bytes("offset"), length);
        exports.onRead(request);
        var checksum =
                Map.of(ApiResponse.CHECKSUM_HEADER, HexFormat.of().toHexDigits(piece.checksum()));
        return piece.data().length == 0
                ? ApiResponse.empty()
                : new ApiResponse(200, ApiResponse.BINARY, piece.data(), checksum);
    }

    /** Writes the body, or zeros if there is none. */
    ApiResponse writeImport(ApiRequest request, String volume) {
        long offset = request.bytes("offset");
        UUID stream = stream(request);
        if (request.body().length == 0) {
            operations.storage.imports.writeZeros(volume, stream, offset, request.bytes("length"));
        } else {
            operations.storage.imports.write(
                    volume, stream, offset, request.body(), request.query("checksum"));
        }
        return ApiResponse.empty();
    }

    ApiResponse noteImport(ApiRequest request, String volume) {
        operations.storage.imports.noteProgress(volume, stream(request), request.bytes("position"));
        return ApiResponse.empty();
    }

    private static UUID stream(ApiRequest request) {
        try {
            return UUID.fromString(String.valueOf(request.query("stream")));
        } catch (IllegalArgumentException e) {
            throw ControlException.invalid(
                    "'stream' is " + request.query("stream"), "give the stream's id");
        }
    }

    // ---- access; joins must work without a leader, so they are direct

    ApiResponse showIdentity(ApiRequest request) {
        return ApiResponse.ok(request.caller().identity());
    }

    ApiResponse createJoinToken(ApiRequest request) {
        var body = request.body(Schemas.CreateJoinToken.class);
        var token = operations.access.joinTokens.create(body, request.caller());
        audit.record(request, Map.of("id", String.valueOf(token.id()), "expires", token.expires()));
        return ApiResponse.secret(201, token);
    }

    /** Forwards the request if another node has issued the token. */
    ApiResponse revokeJoinToken(ApiRequest request, String id) {
        Optional<NodeRecord> issuer = operations.access.joinTokens.otherIssuer(id);
        if (issuer.isPresent()) {
            return audit.onBehalfOf(
                    request,
                    () -> nodes.post(issuer.get(), request.path(), Map.of(), FORWARD_TIMEOUT));
        }
        operations.access.joinTokens.revoke(id);
        audit.record(request, Map.of());
        return ApiResponse.empty();
    }

    ApiResponse join(ApiRequest request) {
        operations.access.joins.authorize(request.caller());
        var body = request.body(Schemas.Join.class);
        return ApiResponse.secret(200, operations.access.joins.join(body, request.caller()));
    }

    // ---- requests of mirror peers

    ApiResponse pairPeer(ApiRequest request) {
        Caller.OfPeer peer = request.caller().peer();
        UUID cluster =
                operations.mirroring.pairing.accept(request.body(Schemas.PeerPairing.class), peer);
        audit.record(request, Map.of("cluster", cluster.toString()));
        return ApiResponse.empty();
    }

    ApiResponse offerMirror(ApiRequest request, String mirror) {
        Caller.OfPeer peer = request.caller().peer();
        var offer = request.body(Schemas.PeerOffer.class);
        if (operations.mirroring.mirrorPeers.accept(peer, id(mirror), offer)) {
            audit.record(request, Map.of("mirror", String.valueOf(offer.name())));
        }
        return ApiResponse.empty();
    }

    ApiResponse readPeerReport(ApiRequest request, String mirror) {
        return ApiResponse.ok(
                operations.mirroring.mirrorPeers.report(request.caller().peer(), id(mirror)));
    }

    ApiResponse describePoint(ApiRequest request, String mirror, String point) {
        Caller.OfPeer peer = request.caller().peer();
        return ApiResponse.ok(
                operations.mirroring.mirrorPeers.attributes(peer, id(mirror), id(point)));
    }

    ApiResponse listMirroredSnapshots(ApiRequest request, String mirror, String key) {
        Caller.OfPeer peer = request.caller().peer();
        return ApiResponse.ok(
                operations.mirroring.mirrorPeers.snapshots(peer, id(mirror), id(key)));
    }

    ApiResponse listPointExtents(ApiRequest request, String mirror, String point, String key) {
        Caller.OfPeer peer = request.caller().peer();
        var volume = new PeerClient.Remote(id(mirror), id(point), id(key));
        Optional<UUID> base = Optional.ofNullable(request.query("base")).map(Handlers::id);
        return ApiResponse.ok(
                operations.mirroring.mirrorPeers.extents(
                        peer, volume, base, request.bytes("offset")));
    }

    ApiResponse readPoint(ApiRequest request, String mirror, String point, String key) {
        Caller.OfPeer peer = request.caller().peer();
        var volume = new PeerClient.Remote(id(mirror), id(point), id(key));
        byte[] data =
                operations.mirroring.mirrorPeers.data(
                        peer, volume, String.valueOf(request.query("ranges")));
        return new ApiResponse(200, ApiResponse.BINARY, data);
    }

    ApiResponse digestPoint(ApiRequest request, String mirror, String point, String key) {
        Caller.OfPeer peer = request.caller().peer();
        var volume = new PeerClient.Remote(id(mirror), id(point), id(key));
        return ApiResponse.ok(
                operations.mirroring.mirrorPeers.digest(peer, volume, request.bytes("offset")));
    }

    private static UUID id(String text) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException _) {
            throw ControlException.invalid(Names.quoted(text) + " is not an id", "give a UUID");
        }
    }
}
