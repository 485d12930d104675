package io.ashlar.metadata.access.rules;

import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.access.DoneRequest;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes from the administration API. The change, its audit log entry and its idempotency key are
 * recorded atomically.
 *
 * <p>{@code replica.Sessions} deduplicates one process's retries. Here a retry may arrive through
 * another node, as a different command.
 */
public final class AdministrationRules {
    private AdministrationRules() {}

    static Result administer(Step step, AccessCommand.Administer command) {
        AdminRequest request = command.request();
        ControlState state = step.state();
        check(step, request);
        DoneRequest known = known(state, request);
        int done = known == null ? 0 : known.values().size();
        if (request.step() < done && known != null) {
            return step.applied(state, known.values().get(request.step()));
        }
        if (!request.key().isEmpty() && request.step() > done) {
            throw Rejection.stale(
                    "the request with key "
                            + Names.quoted(request.key())
                            + " is no longer known; check what it changed, and use another key");
        }
        Result result = step.apply(command.change());
        Administration next = audited(result.state(), request, step.index());
        if (!request.key().isEmpty()) {
            DoneRequest first = known == null ? begun(step, request) : known;
            next = next.with(request.key(), first.withValue(result.value()));
        }
        return result.with(result.state().withAdministration(next));
    }

    static Result conclude(Step step, AccessCommand.ConcludeRequest command) {
        AdminRequest request = command.request();
        ControlState state = step.state();
        check(step, request);
        if (command.status() < 200
                || command.status() > 299
                || command.answer().length() > Limits.ANSWER_MAX) {
            throw Rejection.invalid(
                    "an answer of status "
                            + command.status()
                            + " and "
                            + command.answer().length()
                            + " characters; only successful answers are remembered, up to "
                            + Limits.ANSWER_MAX
                            + " characters");
        }
        DoneRequest known = known(state, request);
        if (known != null && known.status() != 0) {
            return step.applied(state); // the first response is kept
        }
        Administration next = audited(state, request, step.index());
        if (!request.key().isEmpty()) {
            DoneRequest first = known == null ? begun(step, request) : known;
            next = next.with(request.key(), first.answered(command.status(), command.answer()));
        }
        return step.applied(state.withAdministration(next));
    }

    private static DoneRequest begun(Step step, AdminRequest request) {
        String project = Projects.projectOf(request.token());
        return new DoneRequest(step.index(), request.digest(), List.of(), 0, "", project);
    }

    private static @Nullable DoneRequest known(ControlState state, AdminRequest request) {
        return request.key().isEmpty()
                ? null
                : state.administration().requests().get(request.key());
    }

    /**
     * Only a request's first command gets an audit entry; a request without commands gets one when
     * it concludes.
     */
    private static Administration audited(ControlState state, AdminRequest request, long index) {
        Administration present = state.administration();
        return request.step() == 0 ? present.withFairly(request.entry(index)) : present;
    }

    private static void check(Step step, AdminRequest request) {
        if (!Names.isWord(request.key(), Limits.REQUEST_KEY_MAX)) {
            throw Rejection.invalid(
                    "the key of a request has up to "
                            + Limits.REQUEST_KEY_MAX
                            + " printable ASCII characters without spaces; use a random UUID");
        }
        if (request.address().length() > Limits.ADDRESS_MAX
                || request.user().length() > Limits.NAME_MAX
                || request.token().length() > Limits.NAME_MAX
                || request.action().length() > Limits.AUDIT_TEXT_MAX
                || request.detail().length() > Limits.AUDIT_TEXT_MAX
                || request.step() < 0) {
            throw Rejection.invalid(
                    "a request is described in up to "
                            + Limits.AUDIT_TEXT_MAX
                            + " characters; shorten it");
        }
        DoneRequest known = known(step.state(), request);
        if (known != null && known.digest() != request.digest()) {
            throw Rejection.exists(
                    "key "
                            + Names.quoted(request.key())
                            + " was used for another request; use a new one for each");
        }
    }
}
