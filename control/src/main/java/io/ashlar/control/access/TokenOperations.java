package io.ashlar.control.access;

import io.ashlar.api.Schemas;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Timestamps;
import io.ashlar.control.legacy.TokenLineage;
import io.ashlar.control.projects.ProjectOperations;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.security.Secrets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Requests about API tokens. */
public record TokenOperations(ControlAccess control, Optional<ApiSecurity> security) {
    private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);

    public List<Schemas.Token> list() {
        ControlState state = control.current();
        TokenLineage lineage = new TokenLineage(state);
        return state.access().tokens().values().stream()
                .map(token -> view(token, lineage.creatorOf(token.name()).orElse(null)))
                .toList();
    }

    public Schemas.NewToken create(Schemas.CreateToken wanted, Caller caller) {
        String caFingerprint = security.orElseThrow(ApiSecurity::notSecure).caFingerprint();
        String name = wanted.name();
        Optional<Role> role = Optional.ofNullable(wanted.role()).flatMap(Role::named);
        if (name == null || role.isEmpty()) {
            throw ControlException.invalid(
                    "a token needs a name and a role", "the roles are admin, operator and viewer");
        }
        if (wanted.project() != null) {
            name = nameInProject(wanted.project(), name);
        }
        long now = control.env().millis();
        Long seconds = wanted.lifetimeSeconds();
        long expires = seconds == null ? 0 : now + lifetime(seconds, LIFETIME_MAX).toMillis();
        String secret = Secrets.newApiToken();
        ApiToken token = new ApiToken(name, role.get(), Secrets.hash(secret), now, expires);
        control.submit(
                new AccessCommand.IssueToken(
                        token.withCreator(caller.token()), caller.tokenHash()));
        if (control.newest().access().tokenWithHash(token.hash()).isEmpty()) {
            throw ControlException.conflict(
                    "done_before",
                    "the token was created by an earlier attempt, and its secret is not kept",
                    "revoke it, and create it again");
        }
        return new Schemas.NewToken(view(token, caller.token()), secret, caFingerprint);
    }

    private String nameInProject(String project, String name) {
        if (!control.current().projects().all().containsKey(project)) {
            throw ProjectOperations.notFound(project);
        }
        return Projects.qualified(project, name);
    }

    static Duration lifetime(long seconds, Duration max) {
        if (seconds < 1 || seconds > max.toSeconds()) {
            throw ControlException.invalid(
                    "the lifetime is not between 1 second and " + max.toDays() + " days",
                    "choose another");
        }
        return Duration.ofSeconds(seconds);
    }

    /**
     * Revokes a token and, unless {@code keepsCreated}, all that it created. The caller's own token
     * is spared, so that a new token can replace the one that created it.
     */
    public void revoke(String name, boolean keepsCreated, Caller caller) {
        if (keepsCreated) {
            control.submit(new AccessCommand.RevokeToken(name));
            return;
        }
        String spared = caller.tokenHash().isEmpty() ? "" : caller.token();
        // First, so that a retry after a failure still finds the token.
        if (control.current().access().tokens().containsKey(name)) {
            revokeUnrecordedDescendants(name, spared);
        }
        control.submit(new AccessCommand.RevokeTokenTree(name, spared));
    }

    /**
     * Revokes the descendants that only the audit log knows. These commands are no steps of the
     * request, because their number differs between retries.
     */
    private void revokeUnrecordedDescendants(String name, String spared) {
        while (!ChangeRequest.isCurrentDryRun()) {
            ControlState state = control.newest();
            List<String> left = new ArrayList<>(new TokenLineage(state).descendants(name, spared));
            left.removeAll(state.access().tokenTree(name, spared));
            if (left.isEmpty()) {
                return;
            }
            try {
                control.submitPlain(new AccessCommand.RevokeTokenTree(left.getFirst(), spared));
            } catch (ControlException e) {
                if (!e.is(
                        ControlException.Kind.NOT_FOUND)) { // Otherwise it was revoked concurrently
                    throw e;
                }
            }
        }
    }

    static Schemas.Token view(ApiToken token, @Nullable String creator) {
        String project = Projects.projectOf(token.name());
        return new Schemas.Token(
                token.name(),
                token.role().label(),
                Timestamps.of(token.createdMillis()),
                token.expiresMillis() == 0 ? null : Timestamps.of(token.expiresMillis()),
                creator,
                project.isEmpty() ? null : project);
    }
}
