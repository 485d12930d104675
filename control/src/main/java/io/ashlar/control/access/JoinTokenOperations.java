package io.ashlar.control.access;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.IssuedJoinToken;
import io.ashlar.api.Schemas.JoinTokenList;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Peers;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.security.JoinToken;
import io.ashlar.security.Secrets;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Issues, lists and revokes join tokens. Each node keeps its own, so these ask the other nodes. */
public record JoinTokenOperations(
        ControlAccess control,
        NodeId self,
        Peers peers,
        Optional<ApiSecurity> security,
        JoinTokens tokens) {

    private static final Duration LIFETIME_DEFAULT = Duration.ofHours(1);
    private static final Duration LIFETIME_MAX = Duration.ofDays(7);
    private static final String ASK_ROOT = "run 'ashlar node token --local' as root on a server";

    public Schemas.NewJoinToken create(Schemas.CreateJoinToken wanted, Caller caller) {
        ApiSecurity secure = security.orElseThrow(ApiSecurity::notSecure);
        if (secure.credentials().authority().isEmpty() || control.newest().isWitness(self)) {
            throw ControlException.ofWitness();
        }
        checkCreator(secure, caller);
        Long seconds = wanted.lifetimeSeconds();
        Duration lifetime =
                seconds == null
                        ? LIFETIME_DEFAULT
                        : TokenOperations.lifetime(seconds, LIFETIME_MAX);
        String api = secure.address().toString();
        String text = JoinToken.create(api, secure.caFingerprint()).text();
        IssuedJoinToken issued =
                tokens.add(
                        Secrets.hash(text),
                        caller,
                        lifetime,
                        Boolean.TRUE.equals(wanted.witness()));

        return new Schemas.NewJoinToken(text, issued.expires(), issued.id());
    }

    /** A join token gives the CA's key, which a witness must not get with its own credentials. */
    private void checkCreator(ApiSecurity secure, Caller caller) {
        boolean isApiToken = !caller.tokenHash().isEmpty();
        if (isApiToken ? secure.isJoinLocalOnly() : !caller.token().equals(Caller.rootOf(self))) {
            throw ControlException.forbidden(
                    isApiToken
                            ? "this node has 'localJoinTokensOnly', so no API token can create join tokens"
                            : "a node's certificate cannot create join tokens",
                    ASK_ROOT);
        }
        // Root's CLI sends the local token to any node that '--api' names, a witness included.
        if (secure.isJoinLocalOnly() && !isOwnAddress(secure, caller.address())) {
            throw ControlException.forbidden(
                    "this node has 'localJoinTokensOnly', and the request came from "
                            + caller.address(),
                    ASK_ROOT);
        }
    }

    private static boolean isOwnAddress(ApiSecurity secure, String address) {
        try {
            InetAddress source = InetAddress.ofLiteral(address);
            return source.isLoopbackAddress()
                    || source.equals(secure.address().socketAddress().getAddress());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    public JoinTokenList listLocal() {
        return new JoinTokenList(tokens.list(control.newest()), List.of());
    }

    public JoinTokenList list() {
        ControlState state = control.newestKnown();
        List<NodeRecord> others = Peers.others(state.nodes().values(), self);
        Map<NodeId, JoinTokenList> answers = peers.get(others, JoinTokenList.class);
        List<IssuedJoinToken> all = new ArrayList<>(tokens.list(state));
        answers.values().forEach(answer -> all.addAll(answer.tokens()));
        return new JoinTokenList(all, Peers.silent(others, answers));
    }

    /** The node that has issued a token, unless it is this one. */
    public Optional<NodeRecord> otherIssuer(String id) {
        String issuer = JoinTokens.issuerOf(id);
        return id.matches("[0-9]+-[0-9a-f]+") && !issuer.equals(Integer.toString(self.value()))
                ? Optional.of(Lookup.node(control.newestKnown(), issuer))
                : Optional.empty();
    }

    /** Revokes a token that this node has issued. */
    public void revoke(String id) {
        if (!tokens.revoke(id)) {
            throw ControlException.notFound(
                    "there is no unused join token '" + id + "'",
                    "list them with 'ashlar token list-join'");
        }
    }
}
