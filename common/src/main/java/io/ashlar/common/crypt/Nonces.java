package io.ashlar.common.crypt;

/**
 * Unpredictable bytes for challenges. Injected, like all randomness, so that tests are
 * deterministic. Thread-safe.
 */
@FunctionalInterface
public interface Nonces {
    /** Returns new random bytes, which the caller owns. */
    byte[] next(int bytes);

    /** The system's cryptographic generator; it does not block once the system has booted. */
    static Nonces system() {
        java.security.SecureRandom random = new java.security.SecureRandom();
        return count -> {
            byte[] bytes = new byte[count];
            random.nextBytes(bytes);
            return bytes;
        };
    }
}
