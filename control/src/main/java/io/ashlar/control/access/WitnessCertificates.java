package io.ashlar.control.access;

import io.ashlar.api.Schemas;
import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.NodeAdmission;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.CredentialException;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.NodeIdentity;
import io.ashlar.security.Pem;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Renews the certificates of witnesses, which lack the CA's key. It needs no leader, because a
 * witness with an expired certificate cannot help to elect one. The caller is not authenticated: it
 * chooses neither the key nor the names, and the result is useless without the private key.
 */
public record WitnessCertificates(ControlAccess control, Optional<ApiSecurity> security) {
    private static final String ENROLL = "run 'ashlar node enroll' on the witness";

    private record Request(
            NodeIdentity identity,
            PublicKey key,
            Optional<X509Certificate> former,
            Duration lifetime) {}

    public Schemas.WitnessCertificate renew(Schemas.RenewWitnessCertificate wanted) {
        ApiSecurity secure = security.orElseThrow(ApiSecurity::notSecure);
        CertificateAuthority authority = secure.authority();
        Request request = parse(secure, wanted);
        ControlState state = control.newest();
        NodeId node = request.identity.node();
        List<String> names = names(state, request);
        boolean isServer = state.nodes().containsKey(node) && !state.isWitness(node);
        if (isServer || names.isEmpty() || !isMember(state, request)) {
            throw ControlException.forbidden(
                    "node " + node.value() + " is not a witness with that key", ENROLL);
        }
        var subject = new CertificateAuthority.Subject(secure.cluster(), node, request.key, names);
        return new Schemas.WitnessCertificate(
                Pem.of(authority.issue(subject, control.env().now(), request.lifetime)));
    }

    private static Request parse(ApiSecurity secure, Schemas.RenewWitnessCertificate wanted) {
        Integer node = wanted.node();
        String publicKey = wanted.publicKey();
        Long seconds = wanted.lifetimeSeconds();
        long secondsMax =
                Math.max(
                        NodeCredentials.LIFETIME_DEFAULT.toSeconds(),
                        secure.credentials().lifetime().toSeconds());
        try {
            if (node != null && publicKey != null && seconds != null && seconds > 0) {
                PublicKey key = Pem.publicKey(publicKey);
                var identity =
                        new NodeIdentity(
                                secure.cluster(), new NodeId(node), NodeIdentity.fingerprint(key));
                Optional<X509Certificate> former =
                        Optional.ofNullable(wanted.certificate()).map(Pem::certificate);
                if (former.isEmpty()
                        || identity.isCertifiedBy(former.get(), secure.credentials().ca())) {
                    return new Request(
                            identity,
                            key,
                            former,
                            Duration.ofSeconds(Math.min(seconds, secondsMax)));
                }
            }
        } catch (IllegalArgumentException | CredentialException _) {
            // Reported below.
        }
        throw ControlException.invalid(
                "a renewal needs a node id, a lifetime and an EC public key, and takes only a certificate that this CA issued for them",
                ENROLL);
    }

    /** The registered address replaces the first name of the former certificate. */
    private static List<String> names(ControlState state, Request request) {
        List<String> former = request.former.map(CertificateAuthority::namesOf).orElse(List.of());
        NodeRecord record = state.nodes().get(request.identity.node());
        return record == null
                ? former
                : Stream.concat(
                                Stream.of(HostPort.parse(record.addresses().api()).host()),
                                former.stream().skip(1))
                        .toList();
    }

    /** Without a leader this node may have missed a join, so a certificate is proof enough. */
    private boolean isMember(ControlState state, Request request) {
        NodeIdentity identity = request.identity;
        if (request.former.isEmpty()) {
            return identity.key().equals(state.access().nodeKeys().get(identity.node()));
        }
        return control.isInTouch()
                ? NodeAdmission.refusal(state, identity).isEmpty()
                : !state.access().revokedKeys().contains(identity.key());
    }
}
