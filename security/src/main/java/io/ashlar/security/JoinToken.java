package io.ashlar.security;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Everything that a new node needs to contact its cluster safely. As text: {@code
 * ashlar-join-1.ADDRESS.FINGERPRINT.SECRET}, where 1 is the version and the address is in Base64.
 *
 * @param api the address of the node that issued the token, which is the only one that accepts it
 * @param caFingerprint SHA-256 of the cluster's CA certificate
 */
public record JoinToken(String api, String caFingerprint, String secret) {
    private static final String PREFIX = "ashlar-join-1";
    private static final String FORM =
            PREFIX + "\\.[A-Za-z0-9_-]{4,100}\\.[0-9a-f]{64}\\.[A-Za-z0-9_-]{43}";

    public static JoinToken create(String api, String caFingerprint) {
        return new JoinToken(api, caFingerprint, Secrets.newSecret());
    }

    public static boolean isJoinToken(String text) {
        return text.startsWith(PREFIX);
    }

    /** Ignores white space, which terminals and mail programs insert into long lines. */
    public static JoinToken parse(String text) {
        String compact = text.replaceAll("\\s", "");
        if (compact.matches(FORM)) {
            String[] parts = compact.split("\\.", -1);
            try {
                String api =
                        new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8);
                if (api.matches("[0-9A-Fa-f.:\\[\\]]+")) {
                    return new JoinToken(api, parts[2], parts[3]);
                }
            } catch (IllegalArgumentException _) {
                // Reported below.
            }
        }
        throw new CredentialException(
                "this is not a complete join token; copy the whole line that 'ashlar node token'"
                        + " prints, which starts with "
                        + PREFIX);
    }

    public String text() {
        String address =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(api.getBytes(StandardCharsets.UTF_8));
        return String.join(".", PREFIX, address, caFingerprint, secret);
    }

    @Override
    public String toString() {
        return "join token of " + api;
    }
}
