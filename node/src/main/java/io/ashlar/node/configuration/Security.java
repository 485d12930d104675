package io.ashlar.node.configuration;

import io.ashlar.common.Check;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.NodeCredentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** The configuration's key {@code security}. */
public sealed interface Security {
    /** The key is absent, as in the configurations of releases without TLS. */
    record Unset() implements Security {}

    /** {@code security: none}. */
    record Open() implements Security {}

    /**
     * Mutual TLS between nodes, and HTTPS with tokens.
     *
     * @param directory of the CA and the node's key
     * @param encryptsData false: the data lane is only authenticated, if the peer allows that too
     * @param names additional DNS names and IP addresses for the certificate
     * @param isJoinLocalOnly whether only root on this node can create its join tokens
     */
    record Tls(
            Path directory,
            Duration certificateLifetime,
            boolean encryptsData,
            List<String> names,
            boolean isJoinLocalOnly)
            implements Security {
        private static final String KEY = "security";
        private static final String FORM = "'none', or a mapping such as {directory: tls}";
        private static final Pattern TIME = Pattern.compile("([0-9]{1,6}) ?([smhd])");
        private static final Duration LIFETIME_MIN = Duration.ofSeconds(10);
        private static final Duration LIFETIME_MAX = Duration.ofDays(3650);

        static Security read(Section top, Function<String, Path> path) {
            if (!top.has(KEY)) {
                return new Unset();
            }
            if (top.isText(KEY, "none")) {
                return new Open();
            }
            Section section = top.section(KEY, FORM);
            Tls tls =
                    new Tls(
                            section.text("directory", "the directory of the node's keys", path),
                            section.text(
                                    "certificateLifetime",
                                    "a time such as 90d",
                                    Tls::lifetime,
                                    NodeCredentials.LIFETIME_DEFAULT),
                            section.bool("encryptData", true),
                            names(section),
                            section.bool("localJoinTokensOnly", false));
            section.end();
            return tls;
        }

        private static Duration lifetime(String text) {
            Matcher time = TIME.matcher(text);
            Check.argument(time.matches(), "'%s' is not a time", text);
            String prefix = time.group(2).equals("d") ? "P" : "PT";
            Duration lifetime = Duration.parse(prefix + time.group(1) + time.group(2));
            if (lifetime.compareTo(LIFETIME_MIN) < 0 || lifetime.compareTo(LIFETIME_MAX) > 0) {
                throw new IllegalArgumentException("'" + text + "' is not between 10s and 3650d");
            }
            return lifetime;
        }

        private static List<String> names(Section section) {
            if (!section.has("names")) {
                return List.of();
            }
            List<JsonNode> names = section.list("names", "a list such as [ashlar.example.org]");
            for (JsonNode name : names) {
                if (!name.isString() || !CertificateAuthority.isName(name.asString())) {
                    throw section.wrong(
                            "names", name + " is not a DNS name or an IP address; correct it");
                }
            }
            return names.stream().map(JsonNode::asString).toList();
        }
    }
}
