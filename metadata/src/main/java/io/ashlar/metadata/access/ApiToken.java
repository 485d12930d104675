package io.ashlar.metadata.access;

/**
 * A token of the API, without its secret.
 *
 * @param hash SHA-256 of the secret, in hexadecimal
 * @param createdMillis since 1970
 * @param expiresMillis since 1970; 0 if it does not expire
 * @param creator the name of the token that created it, such as {@code root@node1} for a local one;
 *     empty if that is unknown
 */
public record ApiToken(
        String name,
        Role role,
        String hash,
        long createdMillis,
        long expiresMillis,
        String creator) {
    /** Without a recorded creator. */
    public ApiToken(String name, Role role, String hash, long createdMillis, long expiresMillis) {
        this(name, role, hash, createdMillis, expiresMillis, "");
    }

    public ApiToken withCreator(String other) {
        return new ApiToken(name, role, hash, createdMillis, expiresMillis, other);
    }

    public boolean isExpiredAt(long millis) {
        return expiresMillis != 0 && millis >= expiresMillis;
    }
}
