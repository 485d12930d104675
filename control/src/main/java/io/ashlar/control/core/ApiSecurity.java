package io.ashlar.control.core;

import io.ashlar.common.HostPort;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.PeerTls;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The credentials of a secure node's API.
 *
 * @param localTokenHash hash of the admin token in the node's metadata directory
 * @param firstVoters those of the node's configuration, for a joining node
 * @param address of this node's API
 * @param isJoinLocalOnly whether only the local token can create join tokens
 */
public record ApiSecurity(
        NodeCredentials credentials,
        PeerTls tls,
        String localTokenHash,
        UUID cluster,
        List<Voter> firstVoters,
        Optional<Path> keyFile,
        HostPort address,
        boolean isJoinLocalOnly) {
    public String caFingerprint() {
        return ClusterTrust.fingerprint(credentials.ca());
    }

    /** Throws a {@link ControlException} on a witness. */
    public CertificateAuthority authority() {
        return credentials.authority().orElseThrow(ControlException::ofWitness);
    }

    /** The error for operations that an open cluster lacks. */
    public static ControlException notSecure() {
        return ControlException.conflict(
                "not_secure",
                "the cluster is open, so it has no tokens",
                "secure it first; see 'ashlar cluster secure --help'");
    }
}
