package io.ashlar.node.api;

import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.PeerTls;

/**
 * What the API of a secure node needs.
 *
 * @param localTokenHash of the admin token in the node's metadata directory
 * @param configuration for what a joining node is told
 */
public record ApiSecurity(
        NodeCredentials credentials,
        PeerTls tls,
        String localTokenHash,
        NodeConfiguration configuration) {
    String caFingerprint() {
        return ClusterTrust.fingerprint(credentials.authority().certificate());
    }

    /** For the operations that an open cluster does not have. */
    static ApiException notSecure() {
        return new ApiException(
                409,
                "not_secure",
                "the cluster is open, so it has no tokens",
                "secure it first; see 'ashlar cluster secure --help'");
    }
}
