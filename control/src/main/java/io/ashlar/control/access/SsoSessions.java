package io.ashlar.control.access;

import io.ashlar.common.NodeId;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.SsoSettings;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.projects.Projects;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Turns a person whom the provider has authenticated into an API token, which works without the
 * provider.
 */
record SsoSessions(ControlAccess control, NodeId self) {
    private static final String NAME_PREFIX = "sso.";
    private static final String CREATOR_PREFIX = "sso:";

    /** Beyond this limit, a sign-in ends the person's oldest session. */
    private static final int SESSIONS_PER_PERSON_MAX = 8;

    private static final int NAME_PART_MAX = 16;

    /**
     * Empty unless a sign-in has created the token. A session's descendants inherit its creator
     * when it ends, so the name must also match the token's hash, which a caller cannot predict.
     */
    static Optional<String> personOf(ApiToken token) {
        return token.creator().startsWith(CREATOR_PREFIX)
                        && token.name().contains(NAME_PREFIX)
                        && token.name().endsWith(nameSuffix(token.hash()))
                ? Optional.of(token.creator().substring(CREATOR_PREFIX.length()))
                : Optional.empty();
    }

    private static String nameSuffix(String hash) {
        return "-" + hash.substring(0, 6);
    }

    /**
     * @param project that the person wants to work in; null for the widest grant
     */
    ApiToken begin(
            SsoSettings settings,
            Person person,
            @Nullable String project,
            String hash,
            String address) {
        SsoSettings.Grant grant = grant(settings, person, project);
        String creator = CREATOR_PREFIX + person.label(Limits.NAME_MAX - CREATOR_PREFIX.length());
        String part =
                person.name()
                        .replaceAll("@.*", "")
                        .replaceAll("[^A-Za-z0-9]", "")
                        .toLowerCase(Locale.ROOT);
        String name =
                NAME_PREFIX
                        + part.substring(0, Math.min(part.length(), NAME_PART_MAX))
                        + nameSuffix(hash);
        long now = control.env().millis();
        var token =
                new ApiToken(
                        grant.project().isEmpty()
                                ? name
                                : Projects.qualified(grant.project(), name),
                        grant.role(),
                        hash,
                        now,
                        now + settings.sessionSeconds() * 1000,
                        creator);
        endOldSessions(person, now);
        var audited =
                new AdminRequest(
                        "",
                        0,
                        0,
                        self,
                        now,
                        ChangeRequest.printable(address, Limits.ADDRESS_MAX),
                        personOf(token).orElseThrow(),
                        "POST /v1/sso/tokens",
                        ChangeRequest.printable(
                                "subject " + person.subject() + " of " + person.issuer(),
                                Limits.AUDIT_TEXT_MAX),
                        token.name());
        control.submitPlain(
                new AccessCommand.Administer(audited, new AccessCommand.IssueToken(token, "")));
        return token;
    }

    private SsoSettings.Grant grant(SsoSettings settings, Person person, @Nullable String project) {
        Set<String> groups = person.groups(settings.groupsClaim());
        Set<String> projects = control.current().projects().all().keySet();
        return settings.grants().stream()
                .filter(grant -> groups.contains(grant.group()))
                .filter(grant -> grant.project().isEmpty() || projects.contains(grant.project()))
                .filter(grant -> project == null || grant.project().equals(project))
                .reduce((best, next) -> isWider(next, best) ? next : best)
                .orElseThrow(() ->
                        ControlException.forbidden(
                                Names.quoted(person.name())
                                        + " is in no group that has a role"
                                        + (project == null
                                                ? ""
                                                : " in project " + Names.quoted(project))
                                        + " ("
                                        + person.describeGroups(settings.groupsClaim())
                                        + ")",
                                "ask an administrator to compare the provider's groups with 'ashlar sso show'"));
    }

    private static boolean isWider(SsoSettings.Grant grant, SsoSettings.Grant than) {
        return grant.project().equals(than.project())
                ? grant.role().includes(than.role())
                : grant.project().isEmpty();
    }

    /** Sessions must not fill the cluster's table of tokens. */
    private void endOldSessions(Person person, long now) {
        List<ApiToken> sessions =
                control.newest().access().tokens().values().stream()
                        .filter(token -> personOf(token).isPresent())
                        .sorted(Comparator.comparingLong(ApiToken::createdMillis).reversed())
                        .toList();
        sessions.stream()
                .filter(token -> token.isExpiredAt(now))
                .limit(SESSIONS_PER_PERSON_MAX)
                .forEach(this::end);
        sessions.stream()
                .filter(token ->
                        token.creator().endsWith(person.idSuffix()) && !token.isExpiredAt(now))
                .skip(SESSIONS_PER_PERSON_MAX - 1)
                .forEach(this::end);
    }

    private void end(ApiToken token) {
        try {
            control.submitPlain(new AccessCommand.RevokeToken(token.name()));
        } catch (ControlException e) {
            if (!e.is(ControlException.Kind.NOT_FOUND)) {
                throw e;
            }
        }
    }
}
