package io.ashlar.metadata.state;

/**
 * A token of the API, without its secret.
 *
 * @param hash SHA-256 of the secret, in hexadecimal
 * @param createdMillis since 1970
 * @param expiresMillis since 1970; 0 if it does not expire
 */
public record ApiToken(
        String name, Role role, String hash, long createdMillis, long expiresMillis) {
    public boolean isExpiredAt(long millis) {
        return expiresMillis != 0 && millis >= expiresMillis;
    }
}
