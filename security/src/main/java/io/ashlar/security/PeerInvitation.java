package io.ashlar.security;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Everything that a cluster needs to contact a mirror peer safely for the first time.
 *
 * @param addresses of the inviting cluster's API
 * @param caFingerprint empty if that cluster is open
 */
public record PeerInvitation(
        UUID cluster, List<String> addresses, String caFingerprint, String token) {
    private static final String TOKEN_PREFIX = "ashlar-peer-";
    private static final String TOKEN = TOKEN_PREFIX + "[A-Za-z0-9_-]{43}";
    private static final String PREFIX = "ashlar-invitation-1";
    private static final Pattern FORM =
            Pattern.compile(
                    PREFIX
                            + "\\.([0-9a-f-]{36})\\.([A-Za-z0-9_-]+)\\.([0-9a-f]{64}|)\\.("
                            + TOKEN
                            + ")");

    /** The token of an invitation, or of a paired peer. */
    public static String newToken() {
        return TOKEN_PREFIX + Secrets.newSecret();
    }

    public static boolean isToken(String text) {
        return text.startsWith(TOKEN_PREFIX) && text.matches(TOKEN);
    }

    /** Ignores white space, which terminals and mail programs insert into long lines. */
    public static Optional<PeerInvitation> parse(String text) {
        Matcher parts = FORM.matcher(text.replaceAll("\\s", ""));
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            String addresses =
                    new String(
                            Base64.getUrlDecoder().decode(parts.group(2)), StandardCharsets.UTF_8);
            return Optional.of(
                    new PeerInvitation(
                            UUID.fromString(parts.group(1)),
                            List.of(addresses.split(",", -1)),
                            parts.group(3),
                            parts.group(4)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public String text() {
        byte[] joined = String.join(",", addresses).getBytes(StandardCharsets.UTF_8);
        return String.join(
                ".",
                PREFIX,
                cluster.toString(),
                Base64.getUrlEncoder().withoutPadding().encodeToString(joined),
                caFingerprint,
                token);
    }

    @Override
    public String toString() {
        return "invitation of cluster " + cluster;
    }
}
