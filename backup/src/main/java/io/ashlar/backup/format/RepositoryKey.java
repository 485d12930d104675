package io.ashlar.backup.format;

import io.ashlar.common.Check;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.Secret;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;

/** The secret from which the keys of all objects of a repository are derived. */
public record RepositoryKey(Secret secret) {
    public static final int BYTES = 32;

    private static final String PREFIX = "ashlar-backup-key-1:";
    private static final Pattern LINE =
            Pattern.compile("(?m)^\\s*" + PREFIX + "(\\p{XDigit}{64})\\s*$");

    public RepositoryKey {
        Check.argument(secret.length() == BYTES, "a key of %s bytes", secret.length());
    }

    public static RepositoryKey generate(Nonces random) {
        return new RepositoryKey(Secret.of(random.next(BYTES)));
    }

    /** Parses a key file; empty unless it has exactly one key. */
    public static Optional<RepositoryKey> parse(String text) {
        List<String> keys = LINE.matcher(text).results().map(match -> match.group(1)).toList();
        return keys.size() == 1
                ? Optional.of(
                        new RepositoryKey(Secret.of(HexFormat.of().parseHex(keys.getFirst()))))
                : Optional.empty();
    }

    /** The contents of a key file. */
    public String reveal() {
        return "# The key of an Ashlar backup repository. Without it, no backup can be restored.\n"
                + PREFIX
                + HexFormat.of().formatHex(secret.reveal())
                + "\n";
    }

    /** Identifies the key without revealing it. */
    public String fingerprint() {
        return HexFormat.of().formatHex(derive("fingerprint").getEncoded(), 0, 16);
    }

    /** Identifies a policy's name without revealing it. */
    public String tagOf(String policy) {
        return HexFormat.of().formatHex(derive("policy " + policy).getEncoded(), 0, 16);
    }

    /** Authenticates a record of how far the object locks are extended. */
    public String tagOfLocks(String progress) {
        return HexFormat.of().formatHex(derive("locks " + progress).getEncoded(), 0, 16);
    }

    SecretKey derive(String purpose) {
        try {
            byte[] info = ("ashlar backup 1 " + purpose).getBytes(StandardCharsets.US_ASCII);
            return KDF.getInstance("HKDF-SHA256")
                    .deriveKey(
                            "AES",
                            HKDFParameterSpec.ofExtract()
                                    .addIKM(secret.reveal())
                                    .thenExpand(info, BYTES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
