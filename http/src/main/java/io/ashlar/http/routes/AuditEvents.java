package io.ashlar.http.routes;

import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Audits requests that submit no command and must work without a leader, and so bypass {@link
 * Changes}. An event always goes to this node's log, and with a leader to the audit log.
 */
public record AuditEvents(ControlAccess control, ChangeRequests requests) {
    private static final Logger LOG = LoggerFactory.getLogger("io.ashlar.audit");

    /**
     * Returns whether the audit log has the entry.
     *
     * @param detail replaces the request's query and body
     */
    public boolean record(ApiRequest request, Map<String, String> detail) {
        AdminRequest event = describe(request, detail).toAdminRequest();
        LOG.info(
                "{} {} from {}{}",
                event.action(),
                event.detail(),
                event.address(),
                event.token().isEmpty() ? "" : " with token " + event.token());
        if (!control.isInTouch()) {
            return false;
        }
        try {
            control.submitPlain(new AccessCommand.ConcludeRequest(event, 200, ""));
            return true;
        } catch (ControlException e) {
            LOG.warn("{} is missing from the audit log: {}", event.action(), e.getMessage());
            return false;
        }
    }

    /** Runs a call to another node, so that its audit entry names the caller of this request. */
    public ApiResponse onBehalfOf(ApiRequest request, Supplier<ApiResponse> call) {
        return describe(request, Map.of()).run(call);
    }

    private ChangeRequest describe(ApiRequest request, Map<String, String> detail) {
        byte[] body = Json.MAPPER.writeValueAsBytes(new TreeMap<>(detail));
        return requests.of(
                new ApiRequest(
                        request.method(), request.path(), Map.of(), body, request.caller(), ""));
    }
}
