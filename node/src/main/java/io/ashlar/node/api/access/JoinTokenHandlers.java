package io.ashlar.node.api.access;

import io.ashlar.api.AccessSchemas;
import io.ashlar.api.AccessSchemas.IssuedJoinToken;
import io.ashlar.api.AccessSchemas.JoinTokenList;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiRequest;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ApiSecurity;
import io.ashlar.node.api.AuditEvents;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Peers;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.cluster.ClusterHandlers;
import io.ashlar.security.JoinToken;
import io.ashlar.security.Secrets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Issues, lists and revokes join tokens. Each node keeps its own, so these ask the other nodes. */
public final class JoinTokenHandlers {
    static final String LOCAL_PATH = "/v1/local/join-tokens";

    private static final Duration LIFETIME_DEFAULT = Duration.ofHours(1);
    private static final Duration LIFETIME_MAX = Duration.ofDays(7);
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(30);

    private final ControlAccess control;
    private final NodeId self;
    private final Peers peers;
    private final Optional<ApiSecurity> security;
    private final JoinTokens tokens;
    private final AuditEvents audit;

    public JoinTokenHandlers(
            ControlAccess control,
            NodeId self,
            Peers peers,
            Optional<ApiSecurity> security,
            JoinTokens tokens,
            AuditEvents audit) {
        this.control = control;
        this.self = self;
        this.peers = peers;
        this.security = security;
        this.tokens = tokens;
        this.audit = audit;
    }

    public void addRoutes(Routes routes) {
        // These must work without a leader, so they bypass Changes.
        routes.addData("POST", "/v1/join-tokens", (r, p) -> create(r));
        routes.get("/v1/join-tokens", (r, p) -> ApiResponse.ok(list()));
        routes.get(LOCAL_PATH, (r, p) -> ApiResponse.ok(listLocal()));
        routes.addData("POST", "/v1/join-tokens/{id}/revoke", (r, p) -> revoke(p.get("id"), r));
    }

    ApiResponse create(ApiRequest request) {
        Long seconds = request.body(AccessSchemas.CreateJoinToken.class).lifetimeSeconds();
        ApiSecurity secure = security.orElseThrow(ApiSecurity::notSecure);
        Duration lifetime =
                seconds == null ? LIFETIME_DEFAULT : TokenHandlers.lifetime(seconds, LIFETIME_MAX);
        String api = secure.configuration().addresses().api().toString();
        String text = JoinToken.create(api, secure.caFingerprint()).text();
        IssuedJoinToken issued = tokens.add(Secrets.hash(text), request.caller(), lifetime);
        audit.record(request, Map.of("id", issued.id(), "expires", issued.expires()));
        return ApiResponse.secret(
                201, new AccessSchemas.NewJoinToken(text, issued.expires(), issued.id()));
    }

    JoinTokenList listLocal() {
        return new JoinTokenList(tokens.list(control.newest()), List.of());
    }

    JoinTokenList list() {
        ControlState state = control.newestKnown();
        List<NodeRecord> others =
                state.nodes().values().stream().filter(node -> !node.id().equals(self)).toList();
        Map<NodeId, JoinTokenList> answers = peers.get(others, LOCAL_PATH, JoinTokenList.class);
        List<IssuedJoinToken> all = new ArrayList<>(tokens.list(state));
        answers.values().forEach(answer -> all.addAll(answer.tokens()));
        return new JoinTokenList(
                all,
                others.stream()
                        .map(NodeRecord::id)
                        .filter(node -> !answers.containsKey(node))
                        .map(NodeId::value)
                        .toList());
    }

    ApiResponse revoke(String id, ApiRequest request) {
        String issuer = JoinTokens.issuerOf(id);
        if (id.matches("[0-9]+-[0-9a-f]+") && !issuer.equals(Integer.toString(self.value()))) {
            NodeRecord node = ClusterHandlers.named(control.newestKnown(), issuer);
            return audit.onBehalfOf(
                    request, () -> peers.post(node, request.path(), Map.of(), FORWARD_TIMEOUT));
        }
        if (!tokens.revoke(id)) {
            throw ApiException.notFound(
                    "there is no unused join token '" + id + "'",
                    "list them with 'ashlar token list-join'");
        }
        audit.record(request, Map.of());
        return ApiResponse.empty();
    }
}
