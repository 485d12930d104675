package io.ashlar.security;

import io.ashlar.common.crypt.Nonces;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;

/** Bearer secrets. They have 256 random bits, so an unsalted SHA-256 is enough to store them. */
public final class Secrets {
    /** Lets secret scanners, and people, recognize an API token. */
    private static final String API_TOKEN_PREFIX = "ashlar_";

    private static final int BYTES = 32;
    private static final Nonces RANDOM = Nonces.system();

    private Secrets() {}

    public static String newApiToken() {
        return API_TOKEN_PREFIX + newSecret();
    }

    public static boolean isApiToken(String text) {
        return text.matches(API_TOKEN_PREFIX + "[A-Za-z0-9_-]{43}");
    }

    /** The token in a file or a variable, without white space around it. */
    public static String parseApiToken(String text) {
        if (!isApiToken(text.strip())) {
            throw new CredentialException(
                    "it is not an API token, which is one line of 50 characters that starts with "
                            + API_TOKEN_PREFIX);
        }
        return text.strip();
    }

    static String newSecret() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(randomBytes(BYTES));
    }

    static byte[] randomBytes(int count) {
        return RANDOM.next(count);
    }

    /** SHA-256, as 64 hexadecimal digits. */
    public static String hash(String secret) {
        return sha256(secret.getBytes(StandardCharsets.UTF_8));
    }

    static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(newSha256().digest(bytes));
    }

    public static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK has it
        }
    }
}
