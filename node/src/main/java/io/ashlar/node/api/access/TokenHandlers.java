package io.ashlar.node.api.access;

import io.ashlar.api.AccessSchemas;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ApiToken;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Projects;
import io.ashlar.metadata.state.Role;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ApiSecurity;
import io.ashlar.node.api.Caller;
import io.ashlar.node.api.ChangeRequest;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.security.Secrets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Requests about API tokens. */
public final class TokenHandlers {
    private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);

    private final ControlAccess control;
    private final Optional<ApiSecurity> security;

    public TokenHandlers(ControlAccess control, Optional<ApiSecurity> security) {
        this.control = control;
        this.security = security;
    }

    public void addRoutes(Routes routes) {
        routes.get("/v1/identity", (r, p) -> ApiResponse.ok(r.caller().identity()));
        routes.named("/v1/tokens", r -> list(), AccessSchemas.Token::name);
        routes.add(
                "POST",
                "/v1/tokens",
                (r, p) -> create(r.body(AccessSchemas.CreateToken.class), r.caller()));
        routes.add(
                "DELETE",
                "/v1/tokens/{token}",
                (r, p) -> {
                    revoke(p.get("token"), r.flag("keepCreated"), r.caller());
                    return ApiResponse.empty();
                });
    }

    List<AccessSchemas.Token> list() {
        ControlState state = control.current();
        TokenLineage lineage = new TokenLineage(state);
        return state.access().tokens().values().stream()
                .map(token -> view(token, lineage.creatorOf(token.name()).orElse(null)))
                .toList();
    }

    ApiResponse create(AccessSchemas.CreateToken wanted, Caller caller) {
        String caFingerprint = security.orElseThrow(ApiSecurity::notSecure).caFingerprint();
        String name = wanted.name();
        Optional<Role> role = Optional.ofNullable(wanted.role()).flatMap(Role::named);
        if (name == null || role.isEmpty()) {
            throw ApiException.invalid(
                    "a token needs a name and a role", "the roles are admin, operator and viewer");
        }
        if (wanted.project() != null) {
            name = nameInProject(wanted.project(), name);
        }
        long now = System.currentTimeMillis();
        Long seconds = wanted.lifetimeSeconds();
        long expires = seconds == null ? 0 : now + lifetime(seconds, LIFETIME_MAX).toMillis();
        String secret = Secrets.newApiToken();
        ApiToken token = new ApiToken(name, role.get(), Secrets.hash(secret), now, expires);
        Command issue =
                new Command.IssueToken(token.withCreator(caller.token()), caller.tokenHash());
        control.submit(isActive(issue) ? issue : new Command.CreateToken(token));
        if (control.newest().access().tokenWithHash(token.hash()).isEmpty()) {
            throw new ApiException(
                    409,
                    "done_before",
                    "the token was created by an earlier attempt, and its secret is not kept",
                    "revoke it, and create it again");
        }
        return ApiResponse.secret(
                201,
                new AccessSchemas.NewToken(view(token, caller.token()), secret, caFingerprint));
    }

    private String nameInProject(String project, String name) {
        if (!control.current().projects().all().containsKey(project)) {
            throw ProjectHandlers.notFound(project);
        }
        return Projects.qualified(project, name);
    }

    static Duration lifetime(long seconds, Duration max) {
        if (seconds < 1 || seconds > max.toSeconds()) {
            throw ApiException.invalid(
                    "the lifetime is not between 1 second and " + max.toDays() + " days",
                    "choose another");
        }
        return Duration.ofSeconds(seconds);
    }

    /**
     * Revokes a token and, unless {@code keepsCreated}, all that it created. The caller's own token
     * is spared, so that a new token can replace the one that created it.
     */
    void revoke(String name, boolean keepsCreated, Caller caller) {
        if (keepsCreated) {
            control.submit(new Command.RevokeToken(name));
            return;
        }
        String spared = caller.tokenHash().isEmpty() ? "" : caller.token();
        // First, so that a retry after a failure still finds the token.
        if (control.current().access().tokens().containsKey(name)) {
            revokeUnrecordedDescendants(name, spared);
        }
        control.submit(revocation(name, spared));
        revokeUnrecordedDescendants(name, spared); // those that it has created meanwhile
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
                control.submitPlain(revocation(left.getFirst(), spared));
            } catch (ApiException e) {
                if (e.status() != 404) { // 404: it was revoked concurrently
                    throw e;
                }
            }
        }
    }

    private Command revocation(String name, String spared) {
        Command tree = new Command.RevokeTokenTree(name, spared);
        return isActive(tree) ? tree : new Command.RevokeToken(name);
    }

    private boolean isActive(Command command) {
        return command.formatVersion() <= control.newest().versions().active();
    }

    private static AccessSchemas.Token view(ApiToken token, @Nullable String creator) {
        String project = Projects.projectOf(token.name());
        return new AccessSchemas.Token(
                token.name(),
                token.role().label(),
                time(token.createdMillis()),
                token.expiresMillis() == 0 ? null : time(token.expiresMillis()),
                creator,
                project.isEmpty() ? null : project);
    }

    public static String time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
