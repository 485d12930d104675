package io.ashlar.control.access;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.RaftMember;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.metadata.NodeAdmission;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.CredentialException;
import io.ashlar.security.CredentialFile;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.NodeIdentity;
import io.ashlar.security.Pem;
import io.ashlar.security.Secrets;
import java.net.InetAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges join tokens for a node's credentials. Works without a quorum for the first voters and
 * for registered nodes, which cannot form one until they have credentials.
 */
public record JoinOperations(
        ControlAccess control,
        NodeId self,
        LocalRaft raft,
        Optional<ApiSecurity> security,
        JoinTokens tokens) {
    private static final Logger AUDIT = LoggerFactory.getLogger("io.ashlar.audit");
    private static final int NAMES_MAX = 64;

    public Schemas.JoinOutline outline(Caller caller) {
        ApiSecurity secure = security.orElseThrow(ApiSecurity::notSecure);
        String hash = joinTokenOf(caller);
        tokens.check(hash);
        ControlState state = state();
        Set<NodeId> voters = raft.voters();
        return new Schemas.JoinOutline(
                secure.cluster(),
                state.isFounded(),
                secure.firstVoters().stream()
                        .map(each -> new RaftMember(each.node().value(), each.raftAddress(), true))
                        .toList(),
                state.nodes().values().stream()
                        .map(each ->
                                new RaftMember(
                                        each.id().value(),
                                        each.addresses().raft(),
                                        voters.contains(each.id())))
                        .toList(),
                state.highestNodeId(),
                state.isFounded() ? state.versions().active() : null,
                Optional.ofNullable(tokens.isForWitness(hash) ? null : clusterKeys(secure))
                        .map(Secrets::hash)
                        .orElse(null));
    }

    /** Throws unless the cluster is secure and the caller has a join token. */
    public void authorize(Caller caller) {
        if (security.isEmpty()) {
            throw ApiSecurity.notSecure();
        }
        joinTokenOf(caller);
    }

    public Schemas.Joined join(Schemas.Join wanted, Caller caller) {
        ApiSecurity secure = security.orElseThrow(ApiSecurity::notSecure);
        String hash = joinTokenOf(caller);

        CertificateAuthority.Subject subject = subject(secure, wanted);
        ControlState state = state();
        boolean isWitness =
                Boolean.TRUE.equals(wanted.witness()) || state.isWitness(subject.node());
        boolean isServer =
                state.nodes().containsKey(subject.node()) && !state.isWitness(subject.node());
        if (tokens.isForWitness(hash) && (isServer || !isWitness)) {
            throw ControlException.forbidden(
                    "the join token is only for a witness",
                    "for a server, create one without --witness");
        }
        String clusterKeys = isWitness ? null : clusterKeys(secure);
        String id = tokens.check(hash).id();
        return tokens.use(
                hash,
                () -> {
                    admit(secure, subject, Boolean.TRUE.equals(wanted.replace()), caller, id);
                    CertificateAuthority ca = secure.authority();
                    var issued =
                            ca.issue(
                                    subject, control.env().now(), NodeCredentials.LIFETIME_DEFAULT);
                    AUDIT.info(
                            "{} from {} got credentials with the join token {} of {}",
                            subject.node(),
                            caller.address(),
                            id,
                            caller.token());
                    return new Schemas.Joined(
                            Pem.of(issued),
                            Pem.of(ca.certificate()),
                            isWitness ? "" : Pem.of(ca.key()),
                            clusterKeys);
                });
    }

    private static String joinTokenOf(Caller caller) {
        if (caller.grant() instanceof Caller.ToJoin(String hash)) {
            return hash;
        }
        throw ControlException.forbidden(
                "this needs a join token", "create one with 'ashlar node token'");
    }

    private static CertificateAuthority.Subject subject(ApiSecurity secure, Schemas.Join wanted) {
        Integer node = wanted.node();
        String address = wanted.address();
        String publicKey = wanted.publicKey();
        List<String> names = Objects.requireNonNullElse(wanted.names(), List.of());
        if (names.size() > NAMES_MAX
                || !names.stream()
                        .allMatch(name -> name != null && CertificateAuthority.isName(name))) {
            throw ControlException.invalid(
                    "'names' takes up to " + NAMES_MAX + " DNS names and IP addresses",
                    "correct security.names in the node's configuration");
        }
        try {
            if (node != null && address != null && publicKey != null) {
                return new CertificateAuthority.Subject(
                        secure.cluster(),
                        new NodeId(node),
                        Pem.publicKey(publicKey),
                        Stream.concat(
                                        Stream.of(InetAddress.ofLiteral(address).getHostAddress()),
                                        names.stream())
                                .toList());
            }
        } catch (IllegalArgumentException | CredentialException _) {
            // Reported below.
        }
        throw ControlException.invalid(
                "a join needs a node id from 1 to 65535, an IP address and an EC public key in PEM",
                "use 'ashlar node join'");
    }

    private static @Nullable String clusterKeys(ApiSecurity secure) {
        try {
            return secure.keyFile()
                    .filter(Files::exists)
                    .map(file -> CredentialFile.read(file, text -> text, ""))
                    .orElse(null);
        } catch (CredentialException _) {
            throw ControlException.conflict(
                    "no_key",
                    "the node that issued the token cannot read its key file",
                    "correct that, or get a token from another node");
        }
    }

    private ControlState state() {
        return control.isInTouch() ? control.current() : control.newest();
    }

    /** Records the node's key, or makes sure that the node can record it later. */
    private void admit(
            ApiSecurity secure,
            CertificateAuthority.Subject subject,
            boolean mayReplace,
            Caller caller,
            String tokenId) {
        boolean isInTouch = control.isInTouch();
        ControlState state = state();
        NodeId node = subject.node();
        var identity =
                new NodeIdentity(subject.cluster(), node, NodeIdentity.fingerprint(subject.key()));
        String former = state.access().nodeKeys().getOrDefault(node, "");
        boolean isTaken = !former.isEmpty() || state.nodes().containsKey(node);
        if (node.equals(self) || (isTaken && !mayReplace)) {
            throw ControlException.conflict(
                    "exists",
                    "node " + node.value() + " is in the cluster already",
                    "join with another id");
        }
        if (isInTouch) {
            var audited =
                    new AdminRequest(
                            "",
                            0,
                            0,
                            self,
                            control.env().millis(),
                            caller.address(),
                            "",
                            "POST /v1/join",
                            "{\"node\":%s,\"joinToken\":\"%s\"}".formatted(node.value(), tokenId),
                            caller.token());
            control.submitPlain(
                    new AccessCommand.Administer(
                            audited, new AccessCommand.SetNodeKey(node, former, identity.key())));
            return;
        }
        boolean isFirstVoter = secure.firstVoters().stream().anyMatch(v -> v.node().equals(node));
        // Without a leader, a node that has just started may not have applied its log.
        if (!(isFirstVoter || isTaken || mayReplace)
                || NodeAdmission.refusal(state, identity).isPresent()) {
            throw ControlException.outOfTouch(
                    "a new node or a new key needs a leader, and this node has no contact with one",
                    "start a majority of the voters first");
        }
    }
}
