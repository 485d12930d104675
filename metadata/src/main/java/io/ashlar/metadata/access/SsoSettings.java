package io.ashlar.metadata.access;

import io.ashlar.common.crypt.Sealed;
import io.ashlar.metadata.model.Names;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The OpenID Connect provider with which people sign in.
 *
 * @param caCertificates in PEM format; empty for the CAs that the nodes trust
 * @param groupsClaim the claim of an ID token that lists a person's groups
 * @param sessionSeconds the lifetime of the token that a sign-in gives
 * @param scopes requested besides {@code openid}; empty for the usual ones that the provider has
 * @param clientSecret empty for a public client
 */
@RecordBuilder
public record SsoSettings(
        String issuer,
        String clientId,
        String caCertificates,
        String groupsClaim,
        long sessionSeconds,
        List<Grant> grants,
        List<String> scopes,
        Optional<Sealed> clientSecret)
        implements SsoSettingsBuilder.With {

    private static final int TEXT_MAX = 512;
    private static final int CERTIFICATES_MAX = 16 << 10;
    private static final int GRANTS_MAX = 256;
    private static final int SCOPES_MAX = 32;

    /**
     * @param project empty for the whole cluster
     */
    public record Grant(String group, Role role, String project) {}

    public SsoSettings {
        grants = List.copyOf(grants);
        scopes = List.copyOf(scopes);
    }

    /**
     * The associated data of the sealed client secret, so that no command can send it to another
     * provider.
     */
    public String secretPurpose() {
        return "sso client secret " + issuer.length() + " " + issuer + clientId;
    }

    public SsoSettings with(Sealed secret) {
        return withClientSecret(Optional.of(secret));
    }

    /** The problem and its remedy; null if the settings are valid. */
    public @Nullable String problem() {
        if (Stream.concat(
                                Stream.of(issuer, clientId, groupsClaim),
                                grants.stream().map(Grant::group))
                        .anyMatch(text -> text.isEmpty() || text.length() > TEXT_MAX)
                || caCertificates.length() > CERTIFICATES_MAX) {
            return "the issuer, the client id, a claim or a group is empty or too long; give 1 to "
                    + TEXT_MAX
                    + " characters, and only the provider's own CA";
        }
        // RFC 6749, section 3.3.
        if (scopes.size() > SCOPES_MAX
                || !scopes.stream()
                        .allMatch(scope -> scope.matches("[!#-\\[\\]-~]{1," + TEXT_MAX + "}"))) {
            return "a scope is invalid; give up to "
                    + SCOPES_MAX
                    + ", each without spaces or quotes";
        }
        if (sessionSeconds < 60 || sessionSeconds > Duration.ofDays(30).toSeconds()) {
            return "the session's lifetime is invalid; give a minute to 30 days";
        }
        if (grants.isEmpty() || grants.size() > GRANTS_MAX) {
            return "nobody, or too many groups, could sign in; give 1 to "
                    + GRANTS_MAX
                    + " groups a role";
        }
        return grants.stream()
                        .anyMatch(grant ->
                                !grant.project().isEmpty()
                                        && (grant.role() == Role.ADMIN
                                                || !Names.isName(grant.project())))
                ? "a group has an invalid role in a project; give a project's name, and the role operator or viewer"
                : null;
    }
}
