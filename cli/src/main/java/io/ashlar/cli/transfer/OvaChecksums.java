package io.ashlar.cli.transfer;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the members that were read with the OVA's manifest, which may arrive before or after
 * them. Not thread-safe.
 */
final class OvaChecksums {
    /** By the length of the digest in hexadecimal digits. */
    private static final Map<Integer, String> ALGORITHMS =
            Map.of(40, "SHA-1", 64, "SHA-256", 128, "SHA-512");

    /** DSP0243's form, and what OpenSSL 3 and {@code sha256sum --tag} make of it. */
    private static final Pattern TAGGED =
            Pattern.compile(
                    "(?i)SHA2?-?(?:1|256|512)\\s*\\((?<name>.+)\\)\\s*=\\s*(?<hex>\\p{XDigit}+)");

    /** The default output of {@code sha256sum}. */
    private static final Pattern UNTAGGED =
            Pattern.compile("(?<hex>\\p{XDigit}++)\\s++\\*?(?<name>.+)");

    private static final int LINE_LENGTH_MAX = 4096;

    private final Map<String, List<String>> expected = new HashMap<>();
    private final Map<String, List<String>> actual = new LinkedHashMap<>();
    private boolean hasManifest;

    /** Reported by {@link #verify}, because only an OVA's {@code .mf} files are manifests. */
    private @Nullable String malformedLine;

    /** Computes the digests of one file. */
    final class Digests {
        private final String name;
        private final List<MessageDigest> digests;

        private Digests(String name, Stream<String> algorithms) {
            this.name = name;
            digests = algorithms.distinct().map(OvaChecksums::digest).toList();
        }

        void update(byte[] data, int offset, int length) {
            digests.forEach(digest -> digest.update(data, offset, length));
        }

        void finish() {
            actual.put(
                    name,
                    digests.stream().map(each -> HexFormat.of().formatHex(each.digest())).toList());
        }
    }

    /**
     * @param mayGetManifest whether a manifest can still arrive, with any algorithm
     */
    Digests begin(String name, boolean mayGetManifest) {
        return new Digests(
                name,
                mayGetManifest && !hasManifest
                        ? ALGORITHMS.values().stream()
                        : expected.getOrDefault(name, List.of()).stream()
                                .map(hex -> ALGORITHMS.get(hex.length())));
    }

    /** Records a member that was read whole. */
    void add(String name, byte[] contents) {
        Digests digests = new Digests(name, ALGORITHMS.values().stream());
        digests.update(contents, 0, contents.length);
        digests.finish();
    }

    void addManifest(String manifest, byte[] contents) {
        hasManifest = true;
        int number = 0;
        for (String line : ImageKind.text(contents, contents.length).lines().toList()) {
            number++;
            if (!line.isBlank() && !line.startsWith("#") && !addLine(manifest, line.strip())) {
                malformedLine = "line " + number + " of " + manifest;
                return;
            }
        }
    }

    private boolean addLine(String manifest, String line) {
        if (line.length() > LINE_LENGTH_MAX) {
            return false;
        }
        for (Pattern form : List.of(TAGGED, UNTAGGED)) {
            Matcher parts = form.matcher(line);
            if (parts.matches() && ALGORITHMS.containsKey(parts.group("hex").length())) {
                String name = OvaArchive.sibling(manifest, parts.group("name"));
                expected.computeIfAbsent(name, _ -> new ArrayList<>()).add(parts.group("hex"));
                return true;
            }
        }
        return false;
    }

    boolean isListed(String name) {
        return expected.containsKey(name);
    }

    boolean wasRead(String name) {
        return actual.containsKey(name);
    }

    /** Whether a member was read, and matches a checksum of the manifest. */
    boolean covers(String name) {
        List<String> computed = actual.getOrDefault(name, List.of());
        return expected.getOrDefault(name, List.of()).stream()
                .anyMatch(hex -> computed.stream().anyMatch(hex::equalsIgnoreCase));
    }

    /** Compares what is known so far. */
    void verify() throws OvaException {
        if (malformedLine != null) {
            throw new OvaException(
                    malformedLine + " is not a SHA-1, SHA-256 or SHA-512 checksum",
                    "download the OVA again, or pack it without the manifest");
        }
        for (Map.Entry<String, List<String>> member : actual.entrySet()) {
            for (String listed : expected.getOrDefault(member.getKey(), List.of())) {
                for (String computed : member.getValue()) {
                    if (listed.length() == computed.length()
                            && !listed.equalsIgnoreCase(computed)) {
                        throw OvaException.damaged(
                                "%s does not match its %s checksum in the manifest"
                                        .formatted(
                                                member.getKey(), ALGORITHMS.get(listed.length())));
                    }
                }
            }
        }
    }

    static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK has them
        }
    }
}
