package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.snapshots.ImportOperations;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;

/** The contents of snapshots, and imports. */
final class TransferRoutes {
    private static final int PIECE_BYTES_MAX = SnapshotContents.PIECE_BYTES_MAX;

    private TransferRoutes() {}

    static void add(Routes routes, Operations ops, AuditEvents audit) {
        String volume = "/v1/volumes/{volume}";
        String snapshot = volume + "/snapshots/{snapshot}";
        ExportAudit exports = new ExportAudit(ops.control, ops.local, audit);
        routes.get(
                volume + "/space",
                (r, p) -> ops.contents.usedSpace(p.get("volume"), r.bytes("offset")));
        routes.get(
                snapshot + "/space",
                (r, p) ->
                        ops.contents.ownSpace(
                                p.get("volume"), p.get("snapshot"), r.bytes("offset")));
        routes.get(
                snapshot + "/extents",
                (r, p) ->
                        ops.contents.extents(
                                p.get("volume"),
                                p.get("snapshot"),
                                r.query("from"),
                                r.bytes("offset"),
                                r.query(
                                        "limit",
                                        1,
                                        SnapshotContents.EXTENTS_MAX,
                                        SnapshotContents.EXTENTS_MAX)));
        routes.addData(
                "GET",
                snapshot + "/data",
                (r, p) -> {
                    int length = r.query("length", 1, PIECE_BYTES_MAX, PIECE_BYTES_MAX);
                    var piece =
                            ops.contents.data(
                                    p.get("volume"), p.get("snapshot"), r.bytes("offset"), length);
                    exports.onRead(r);
                    return response(piece);
                });

        routes.add(
                "POST",
                volume + "/import",
                (r, p) -> ops.imports.begin(p.get("volume"), r.body(Schemas.BeginImport.class)));
        routes.addData(
                "PUT", volume + "/import/data", (r, p) -> write(ops.imports, p.get("volume"), r));
        routes.addData(
                "PUT",
                volume + "/import/position",
                (r, p) -> {
                    ops.imports.noteProgress(p.get("volume"), stream(r), r.bytes("position"));
                    return ApiResponse.empty();
                });
        routes.add(
                "POST",
                volume + "/import/finish",
                (r, p) -> ops.imports.finish(p.get("volume"), r.body(Schemas.FinishImport.class)));
        routes.delete(volume + "/import", (r, p) -> ops.imports.cancel(p.get("volume")));
    }

    private static ApiResponse response(SnapshotContents.Piece piece) {
        return piece.data().length == 0
                ? ApiResponse.empty()
                : new ApiResponse(
                        200,
                        ApiResponse.BINARY,
                        piece.data(),
                        Map.of(
                                ApiResponse.CHECKSUM_HEADER,
                                HexFormat.of().toHexDigits(piece.checksum())));
    }

    /** Writes the body, or zeros if there is none. */
    private static ApiResponse write(ImportOperations imports, String volume, ApiRequest request) {
        long offset = request.bytes("offset");
        if (request.body().length == 0) {
            imports.writeZeros(volume, stream(request), offset, request.bytes("length"));
        } else {
            imports.write(
                    volume, stream(request), offset, request.body(), request.query("checksum"));
        }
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
}
