package io.ashlar.control.access;

import io.ashlar.control.core.ChangeRequest;
import io.ashlar.security.Secrets;
import java.util.Collection;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Someone whom the provider has authenticated. Only the issuer and the subject identify a person:
 * names can change, and many providers let people choose them.
 *
 * @param claims of the ID token, with those that the provider gives elsewhere
 */
record Person(String issuer, String subject, Map<String, Object> claims) {

    private static final String EMAIL = "email";
    private static final int ID_DIGITS = 16;
    private static final int LIST_MAX = 2000;

    /** The suffix of every {@link #label} of this person; unique to the person. */
    String idSuffix() {
        return "#" + Secrets.hash(issuer.length() + " " + issuer + subject).substring(0, ID_DIGITS);
    }

    /** The verified address; otherwise a tilde, and the user name or the subject. */
    String name() {
        return hasVerifiedEmail() && claims.get(EMAIL) instanceof String email && !email.isBlank()
                ? email
                : "~"
                        + (claims.get("preferred_username") instanceof String name
                                        && !name.isBlank()
                                ? name
                                : subject);
    }

    /** For the audit log. */
    String label(int lengthMax) {
        String id = idSuffix();
        return ChangeRequest.printable(withoutId(name()), lengthMax - id.length()) + id;
    }

    /** For a user-chosen name, which must not be mistaken for a {@link #label}. */
    static String withoutId(String name) {
        return name.replace('#', '?');
    }

    private boolean hasVerifiedEmail() {
        return Boolean.TRUE.equals(claims.get("email_verified"));
    }

    SortedSet<String> groups(String claim) {
        Object groups = isUnverified(claim) ? null : claims.get(claim);
        Stream<?> all =
                groups instanceof Collection<?> list ? list.stream() : Stream.ofNullable(groups);
        return all.map(String::valueOf).collect(Collectors.toCollection(TreeSet::new));
    }

    /** With a provider that has no groups, addresses can stand for them. */
    private boolean isUnverified(String claim) {
        return claim.equals(EMAIL) && !hasVerifiedEmail();
    }

    /** Describes the groups that the provider sent, when none of them has a role. */
    String describeGroups(String claim) {
        if (!claims.containsKey(claim)) {
            return "the provider sent no claim "
                    + claim
                    + ", only "
                    + listed(new TreeSet<>(claims.keySet()));
        }
        if (isUnverified(claim)) {
            return "the provider has not verified the address";
        }
        SortedSet<String> groups = groups(claim);
        return groups.isEmpty()
                ? "the provider sent no groups"
                : "the provider sent " + groups.size() + ": " + listed(groups);
    }

    private static String listed(SortedSet<String> texts) {
        String all = String.join(", ", texts);
        return ChangeRequest.printable(all, LIST_MAX) + (all.length() > LIST_MAX ? "..." : "");
    }
}
