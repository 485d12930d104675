package io.ashlar.http.routes;

import io.ashlar.common.NodeId;
import io.ashlar.common.time.Clock;
import io.ashlar.common.time.WallClock;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.model.Limits;
import io.ashlar.security.Secrets;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Describes requests for the audit log and for the detection of retries. */
record ChangeRequests(NodeId self, WallClock wallClock, Clock clock) {

    ChangeRequest of(ApiRequest request) {
        Caller caller = request.caller();
        return new ChangeRequest(
                new AdminRequest(
                        request.key(),
                        0,
                        digest(request),
                        self,
                        wallClock.millis(),
                        ChangeRequest.printable(caller.address(), Limits.ADDRESS_MAX),
                        ChangeRequest.printable(caller.user(), Limits.NAME_MAX),
                        ChangeRequest.printable(
                                request.method() + " " + request.path(), Limits.AUDIT_TEXT_MAX),
                        ChangeRequest.printable(detail(request), Limits.AUDIT_TEXT_MAX),
                        ChangeRequest.printable(caller.token(), Limits.NAME_MAX)),
                caller,
                request.flag("dryRun"),
                request.flag(AdminApi.REDUCE_PROTECTION),
                clock::nanos);
    }

    /**
     * Detects an idempotency key that is reused for a different request. Secrets are excluded,
     * because the digest would allow a dictionary attack.
     */
    private static long digest(ApiRequest request) {
        MessageDigest digest = Secrets.newSha256();
        String head = request.method() + " " + request.path() + " ";
        digest.update(head.getBytes(StandardCharsets.UTF_8));
        digest.update(new TreeMap<>(request.query()).toString().getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.wrap(digest.digest(withoutSecrets(request.body()))).getLong();
    }

    private static byte[] withoutSecrets(byte[] body) {
        try {
            return Json.MAPPER.readTree(body) instanceof ObjectNode fields && maskSecrets(fields)
                    ? Json.MAPPER.writeValueAsBytes(fields)
                    : body;
        } catch (JacksonException e) {
            return new byte[0]; // The handler rejects it.
        }
    }

    /** Masks secret fields; returns whether there were any. */
    private static boolean maskSecrets(ObjectNode fields) {
        List<String> secrets =
                fields.propertyNames().stream()
                        .filter(name -> name.toLowerCase(Locale.ROOT).contains("secret"))
                        .toList();
        secrets.forEach(name -> fields.put(name, "***"));
        return !secrets.isEmpty();
    }

    /** The query and body for the audit log, with secrets masked. */
    private static String detail(ApiRequest request) {
        String query = request.query().isEmpty() ? "" : new TreeMap<>(request.query()) + " ";
        if (request.body().length == 0) {
            return query.trim();
        }
        try {
            JsonNode body = Json.MAPPER.readTree(request.body());
            if (body instanceof ObjectNode fields) {
                fields.propertyNames().stream()
                        .filter(name -> fields.path(name).isNull())
                        .toList()
                        .forEach(fields::remove);
                maskSecrets(fields);
                return (query + (fields.isEmpty() ? "" : fields)).trim();
            }
        } catch (JacksonException e) {
            // The handler rejects it, so it is not audited.
        }
        return query.trim();
    }
}
