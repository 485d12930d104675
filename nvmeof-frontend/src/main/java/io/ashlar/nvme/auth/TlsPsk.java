package io.ashlar.nvme.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.crypt.Secret;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The pre-shared key of a TLS session, derived from a host's configured key; NVMe/TCP transport
 * specification section 3.6.1.3.
 *
 * @param identity {@code NVMe0Rhh HOST SUBSYSTEM}, or {@code NVMe1Rhh HOST SUBSYSTEM DIGEST}
 * @param host the NQN in the identity
 * @param subsystem the NQN in the identity
 */
public record TlsPsk(
        String identity, String host, String subsystem, NvmeKey configured, Secret key) {
    private static final Pattern IDENTITY =
            Pattern.compile("NVMe([01])R0([12]) (\\S+) (\\S+)(?: (\\S+))?");
    private static final int CONTEXT_BYTES_MAX = 255;

    /** How the info of HKDF-Expand-Label is encoded. */
    private enum Encoding {
        /** RFC 8446 section 7.1. */
        STANDARD,
        /** libnvme before 1.16: a little-endian length, and none before label and context. */
        LIBNVME
    }

    /**
     * The keys that a client with this identity may have; none if it is unknown. Hosts derive them
     * in three ways, and only some identities show which.
     *
     * @param keys gives the configured key of a host NQN
     */
    public static List<TlsPsk> candidates(
            String identity, Function<String, Optional<NvmeKey>> keys) {
        Matcher parts = IDENTITY.matcher(identity);
        if (!parts.matches() || parts.group(1).equals("1") != (parts.group(5) != null)) {
            return List.of();
        }
        Hash hash = Hash.of(Integer.parseInt(parts.group(2)));
        String host = parts.group(3);
        String subsystem = parts.group(4);
        String digest = parts.group(5);
        NvmeKey configured = keys.apply(host).orElse(null);
        if (configured == null || configured.bytes().length() != hash.bytes()) {
            return List.of();
        }
        String context = digest == null ? identity : "0" + hash.id() + " " + digest;
        List<TlsPsk> all = new ArrayList<>();
        for (Encoding encoding : Encoding.values()) {
            if (encoding == Encoding.STANDARD
                    && context.getBytes(UTF_8).length > CONTEXT_BYTES_MAX) {
                continue;
            }
            byte[] retained = configured.bytes().reveal();
            if (configured.hash() != 0) {
                retained = derive(hash, retained, "HostNQN", host, encoding);
            }
            if (digest == null || digest.equals(digest(hash, retained, host, subsystem))) {
                // libnvme 1.7 to 1.9 takes the whole identity as the context of version 1 too.
                boolean hasVariant = encoding == Encoding.LIBNVME && digest != null;
                for (String each : hasVariant ? List.of(context, identity) : List.of(context)) {
                    byte[] key = derive(hash, retained, "nvme-tls-psk", each, encoding);
                    all.add(new TlsPsk(identity, host, subsystem, configured, Secret.of(key)));
                }
            }
        }
        return all;
    }

    private static String digest(Hash hash, byte[] retained, String host, String subsystem) {
        byte[] names = (host + " " + subsystem + " NVMe-over-Fabrics").getBytes(UTF_8);
        return Base64.getEncoder().encodeToString(hash.hmac(retained, names));
    }

    /** HKDF-Extract without salt, then HKDF-Expand-Label for one block. */
    private static byte[] derive(
            Hash hash, byte[] key, String label, String context, Encoding encoding) {
        ByteArrayOutputStream info = new ByteArrayOutputStream();
        byte length = (byte) hash.bytes();
        info.writeBytes(
                encoding == Encoding.STANDARD ? new byte[] {0, length} : new byte[] {length, 0});
        for (String text : List.of("tls13 " + label, context)) {
            byte[] bytes = text.getBytes(UTF_8);
            if (encoding == Encoding.STANDARD) {
                info.write(bytes.length);
            }
            info.writeBytes(bytes);
        }
        return hash.hmac(
                hash.hmac(new byte[hash.bytes()], key), info.toByteArray(), new byte[] {1});
    }

    boolean usesSha384() {
        return key.length() == Hash.SHA_384.bytes();
    }
}
