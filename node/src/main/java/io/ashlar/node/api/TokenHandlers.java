package io.ashlar.node.api;

import io.ashlar.api.AccessSchemas;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ApiToken;
import io.ashlar.metadata.state.Role;
import io.ashlar.security.Secrets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Requests about API tokens. */
final class TokenHandlers {
    private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);

    private final ControlAccess control;
    private final Optional<ApiSecurity> security;

    TokenHandlers(ControlAccess control, Optional<ApiSecurity> security) {
        this.control = control;
        this.security = security;
    }

    List<AccessSchemas.Token> list() {
        return control.current().access().tokens().values().stream()
                .map(TokenHandlers::view)
                .toList();
    }

    ApiResponse create(AccessSchemas.CreateToken wanted) {
        String caFingerprint = security.orElseThrow(ApiSecurity::notSecure).caFingerprint();
        String name = wanted.name();
        Optional<Role> role = Optional.ofNullable(wanted.role()).flatMap(Role::named);
        if (name == null || role.isEmpty()) {
            throw ApiException.invalid(
                    "a token needs a name and a role", "the roles are admin, operator and viewer");
        }
        long now = System.currentTimeMillis();
        Long seconds = wanted.lifetimeSeconds();
        long expires = seconds == null ? 0 : now + lifetime(seconds, LIFETIME_MAX).toMillis();
        String secret = Secrets.newApiToken();
        ApiToken token = new ApiToken(name, role.get(), Secrets.hash(secret), now, expires);
        control.submit(new Command.CreateToken(token));
        if (control.newest().access().tokenWithHash(token.hash()).isEmpty()) {
            throw new ApiException(
                    409,
                    "done_before",
                    "the token was created by an earlier attempt, and its secret is not kept",
                    "revoke it, and create it again");
        }
        return ApiResponse.secret(
                201, new AccessSchemas.NewToken(view(token), secret, caFingerprint));
    }

    static Duration lifetime(long seconds, Duration max) {
        if (seconds < 1 || seconds > max.toSeconds()) {
            throw ApiException.invalid(
                    "the lifetime is not between 1 second and " + max.toDays() + " days",
                    "choose another");
        }
        return Duration.ofSeconds(seconds);
    }

    void revoke(String name) {
        control.submit(new Command.RevokeToken(name));
    }

    private static AccessSchemas.Token view(ApiToken token) {
        return new AccessSchemas.Token(
                token.name(),
                token.role().label(),
                time(token.createdMillis()),
                token.expiresMillis() == 0 ? null : time(token.expiresMillis()));
    }

    static String time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
