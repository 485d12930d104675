package io.ashlar.node.api;

import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.PeerTls;

/**
 * The credentials of a secure node's API.
 *
 * @param localTokenHash hash of the admin token in the node's metadata directory
 * @param configuration source of the settings that a joining node receives
 */
public record ApiSecurity(
        NodeCredentials credentials,
        PeerTls tls,
        String localTokenHash,
        NodeConfiguration configuration) {
    public String caFingerprint() {
        return ClusterTrust.fingerprint(credentials.authority().certificate());
    }

    /** The error for operations that an open cluster lacks. */
    public static ApiException notSecure() {
        return new ApiException(
                409,
                "not_secure",
                "the cluster is open, so it has no tokens",
                "secure it first; see 'ashlar cluster secure --help'");
    }
}
