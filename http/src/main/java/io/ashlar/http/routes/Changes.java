package io.ashlar.http.routes;

import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.DoneRequest;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.security.Secrets;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs mutating requests. A successful one is written to the audit log. One with an {@code
 * Idempotency-Key} is applied once and always gets the same response, however often and on
 * whichever nodes it is retried. A rejected request is neither stored nor audited, and its retry is
 * evaluated again.
 *
 * <p>With {@code ?dryRun=true} a request is validated and answered as usual, but changes nothing.
 *
 * <p>The key travels with the request's commands, so the Raft log orders concurrent retries. If the
 * node dies between the change and the response, the retry finds the change and builds the response
 * from the current state.
 */
record Changes(ControlAccess control, ChangeRequests requests) {
    private static final Logger LOG = LoggerFactory.getLogger(Changes.class);

    ApiResponse handle(ApiRequest received, Supplier<ApiResponse> handler) {
        ApiRequest request = withOwnKey(received, control.newest());
        var change = requests.of(request);
        if (change.isDryRun()) {
            return change.run(handler);
        }
        DoneRequest before = before(request, change);
        if (before != null && before.status() != 0 && isKept(before)) {
            return new ApiResponse(
                    before.status(),
                    ApiResponse.JSON,
                    before.answer().getBytes(StandardCharsets.UTF_8));
        }
        ApiResponse response;
        try {
            response = change.run(handler);
        } catch (ControlException e) {
            if (change.mayHaveChanged()
                    && e.impliesNoChange()
                    && (before == null || e.is(ControlException.Kind.UNAVAILABLE))) {
                throw ControlException.unknownOutcome(
                        "the change may have been made, but now " + e.getMessage(),
                        "check before you retry");
            }
            if (before == null
                    || e.is(ControlException.Kind.UNAVAILABLE)
                    || e.is(ControlException.Kind.UNCONFIRMED)) {
                throw e;
            }
            if (request.method().equals("DELETE") && e.is(ControlException.Kind.NOT_FOUND)) {
                return ApiResponse.empty(); // the first attempt deleted it
            }
            throw ControlException.conflict(
                    "done_before",
                    "the request with this key was applied, but its response is lost",
                    "check what it changed; it was not applied again");
        }
        if (response.status() / 100 == 2) {
            conclude(change, response);
        }
        return response;
    }

    /** Whether the response was stored; one that was too long or secret is rebuilt. */
    private static boolean isKept(DoneRequest before) {
        return before.status() == 204 || !before.answer().isEmpty();
    }

    private @Nullable DoneRequest before(ApiRequest request, ChangeRequest change) {
        if (request.key().isEmpty()) {
            return null;
        }
        DoneRequest before = control.current().administration().requests().get(request.key());
        if (before != null && before.digest() != change.toAdminRequest().digest()) {
            throw new ControlException(
                    ControlException.Kind.KEY_REUSED,
                    "key_reused",
                    "the key of this request was used for another one",
                    "give each request a new Idempotency-Key, such as a random UUID");
        }
        return before;
    }

    /** Stores the response. A request without a key that is already audited needs no entry. */
    private void conclude(ChangeRequest change, ApiResponse response) {
        var asked = change.toAdminRequest();
        if (asked.key().isEmpty() && asked.step() > 0) {
            return;
        }
        String body = new String(response.body(), StandardCharsets.UTF_8);
        String kept = body.length() <= Limits.ANSWER_MAX && !response.isSecret() ? body : "";
        try {
            control.submitPlain(new AccessCommand.ConcludeRequest(asked, response.status(), kept));
        } catch (ControlException e) {
            LOG.warn(
                    "{} succeeded, but its result could not be recorded: {}",
                    asked.action(),
                    e.getMessage());
        }
    }

    /**
     * Gives each project its own idempotency keys. An invalid key is left for the state machine to
     * refuse.
     */
    private static ApiRequest withOwnKey(ApiRequest request, ControlState state) {
        String name = request.caller().project();
        Projects.Project record = state.projects().all().get(name);
        if (record == null
                || request.key().isEmpty()
                || !Names.isWord(request.key(), Limits.REQUEST_KEY_MAX)) {
            return request;
        }
        String key = Secrets.hash(name + " " + record.index() + " " + request.key());
        return new ApiRequest(
                request.method(),
                request.path(),
                request.query(),
                request.body(),
                request.caller(),
                key);
    }
}
