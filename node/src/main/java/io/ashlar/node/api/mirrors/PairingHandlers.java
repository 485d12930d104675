package io.ashlar.node.api.mirrors;

import io.ashlar.api.MirrorSchemas;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.MirrorPeer;
import io.ashlar.metadata.state.Names;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiRequest;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ApiSecurity;
import io.ashlar.node.api.AuditEvents;
import io.ashlar.node.api.Caller;
import io.ashlar.node.api.ChangeRequest;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.access.KeyHandlers;
import io.ashlar.node.mirror.PeerClient;
import io.ashlar.node.mirror.PeerClients;
import io.ashlar.security.PeerInvitation;
import io.ashlar.security.Secrets;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Pairs this cluster with others. One invites; the other replaces the invitation by a token that
 * only the two know.
 */
public final class PairingHandlers {
    private static final Duration INVITATION_LIFE = Duration.ofDays(1);
    private static final Pattern ADDRESS =
            Pattern.compile("([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}]):[1-9][0-9]{0,4}");

    private final ControlAccess control;
    private final KeyHandlers keys;
    private final AuditEvents events;
    private final Optional<ApiSecurity> security;

    public PairingHandlers(
            ControlAccess control,
            KeyHandlers keys,
            AuditEvents events,
            Optional<ApiSecurity> security) {
        this.control = control;
        this.keys = keys;
        this.events = events;
        this.security = security;
    }

    public void addRoutes(Routes routes) {
        routes.named(
                "/v1/mirror-peers",
                r ->
                        control.current().mirrors().peers().values().stream()
                                .map(PairingHandlers::view)
                                .toList(),
                MirrorSchemas.MirrorPeer::name);
        String one = "/v1/mirror-peers/{peer}";
        routes.add(
                "POST",
                one + "/invitation",
                (r, p) -> invite(p.get("peer"), r.body(MirrorSchemas.InvitePeer.class)));
        routes.add("PUT", one, (r, p) -> add(p.get("peer"), r.body(MirrorSchemas.AddPeer.class)));
        routes.add(
                "PATCH",
                one,
                (r, p) -> change(p.get("peer"), r.body(MirrorSchemas.ChangePeer.class)));
        routes.add("DELETE", one, (r, p) -> remove(p.get("peer"), r.flag("force")));
        routes.addData("POST", "/v1/peer/pairing", (r, p) -> accept(r));
    }

    private Optional<MirrorPeer> find(String name) {
        return Optional.ofNullable(control.current().mirrors().peers().get(name));
    }

    private String caFingerprint() {
        return security.map(ApiSecurity::caFingerprint).orElse("");
    }

    /**
     * A retry with the same idempotency key must store its own token, so the command is not a step
     * of the request.
     */
    private ApiResponse invite(String name, MirrorSchemas.InvitePeer request) {
        refuseDryRun();
        keys.shared();
        Optional<MirrorPeer> former = find(name);
        var invitation =
                new PeerInvitation(
                        control.newest().clusterId(),
                        ownAddresses(request.addresses()),
                        caFingerprint(),
                        PeerInvitation.newToken());
        long expires = System.currentTimeMillis() + INVITATION_LIFE.toMillis();
        var stored = new MirrorPeer.Invitation(Secrets.hash(invitation.token()), expires);
        control.submitPlain(
                new Command.SetMirrorPeer(
                        new MirrorPeer(name, Optional.of(stored), former.flatMap(MirrorPeer::link)),
                        former));
        return ApiResponse.secret(
                200,
                new MirrorSchemas.PeerInvitation(invitation.text(), MirrorViews.time(expires)));
    }

    private ApiResponse add(String name, MirrorSchemas.AddPeer request) {
        refuseDryRun();
        PeerInvitation invitation =
                PeerInvitation.parse(String.valueOf(request.invitationSecret()))
                        .orElseThrow(() ->
                                ApiException.invalid(
                                        "this is not a complete invitation",
                                        "copy the whole line that 'ashlar mirror peer invite' prints on the other cluster"));
        String token = PeerInvitation.newToken();
        MirrorPeer.Link link =
                link(
                        name,
                        invitation.cluster(),
                        invitation.addresses(),
                        invitation.caFingerprint(),
                        token);
        var command =
                new Command.SetMirrorPeer(
                        new MirrorPeer(name, Optional.empty(), Optional.of(link)), find(name));
        control.check(command); // before the invitation is used up
        try (PeerClient peer = new PeerClient(name, link, invitation.token())) {
            peer.pair(
                    new MirrorSchemas.PeerPairing(
                            control.newest().clusterId(),
                            ownAddresses(request.addresses()),
                            caFingerprint(),
                            token));
        }
        control.submit(command);
        return ApiResponse.ok(view(command.peer()));
    }

    private ApiResponse accept(ApiRequest request) {
        Caller.OfPeer caller = request.caller().peer();
        var pairing = request.body(MirrorSchemas.PeerPairing.class);
        String token = String.valueOf(pairing.secret());
        if (pairing.cluster() == null || !PeerInvitation.isToken(token)) {
            throw ApiException.invalid(
                    "'cluster' or 'secret' is missing", "use 'ashlar mirror peer add'");
        }
        Optional<MirrorPeer> invited = find(caller.name());
        if (invited.flatMap(MirrorPeer::invitation)
                .filter(each -> each.tokenHash().equals(caller.tokenHash()))
                .isEmpty()) {
            throw new ApiException(
                    403,
                    "forbidden",
                    "this token is not an unused invitation",
                    "run 'ashlar mirror peer invite' again");
        }
        MirrorPeer.Link link =
                link(
                        caller.name(),
                        pairing.cluster(),
                        pairing.addresses(),
                        String.valueOf(pairing.caFingerprint()),
                        token);
        control.submitPlain(
                new Command.SetMirrorPeer(
                        new MirrorPeer(caller.name(), Optional.empty(), Optional.of(link)),
                        invited));
        events.record(request, Map.of("cluster", link.cluster().toString()));
        return ApiResponse.empty();
    }

    private MirrorPeer.Link link(
            String name,
            UUID cluster,
            @Nullable List<String> addresses,
            String caFingerprint,
            String token) {
        if (!caFingerprint.matches(security.isPresent() ? "[0-9a-f]{64}" : "")) {
            throw ApiException.invalid(
                    "one cluster is secure and the other is open",
                    "secure the open one with 'ashlar cluster secure'");
        }
        return new MirrorPeer.Link(
                cluster,
                checked(addresses),
                caFingerprint,
                Secrets.hash(token),
                keys.shared()
                        .seal(MirrorPeer.purpose(name), token.getBytes(StandardCharsets.US_ASCII)));
    }

    private ApiResponse change(String name, MirrorSchemas.ChangePeer request) {
        ControlState state = control.current();
        MirrorPeer.Link link =
                PeerClients.link(state, name).withAddresses(checked(request.addresses()));
        MirrorPeer former = Objects.requireNonNull(state.mirrors().peers().get(name));
        control.submit(new Command.SetMirrorPeer(former.with(link), Optional.of(former)));
        return ApiResponse.ok(view(former.with(link)));
    }

    private ApiResponse remove(String name, boolean isForced) {
        for (Mirror mirror : control.current().mirrors().all().values()) {
            if (mirror.peer().equals(name) && !isForced) {
                throw new ApiException(
                        409,
                        "in_use",
                        "mirror " + mirror.name() + " uses peer " + name,
                        "delete it first, or revoke the token with --force");
            }
        }
        control.submit(new Command.DeleteMirrorPeer(name));
        return ApiResponse.empty();
    }

    private List<String> ownAddresses(@Nullable List<String> given) {
        return checked(
                given != null
                        ? given
                        : control.newest().nodes().values().stream()
                                .map(node -> node.addresses().api())
                                .limit(Limits.MIRROR_ADDRESSES_MAX)
                                .toList());
    }

    private static List<String> checked(@Nullable List<String> addresses) {
        if (addresses == null
                || addresses.isEmpty()
                || addresses.size() > Limits.MIRROR_ADDRESSES_MAX) {
            throw ApiException.invalid(
                    "there are no addresses, or too many",
                    "give 1 to " + Limits.MIRROR_ADDRESSES_MAX);
        }
        for (String address : addresses) {
            if (!isAddress(String.valueOf(address))) {
                throw ApiException.invalid(
                        Names.quoted(String.valueOf(address)) + " is not an address",
                        "give a host and a port, such as 198.51.100.1:7480");
            }
        }
        return addresses;
    }

    private static boolean isAddress(String text) {
        try {
            return ADDRESS.matcher(text).matches()
                    && new URI("//" + text).parseServerAuthority().getPort() <= 65_535;
        } catch (URISyntaxException _) {
            return false;
        }
    }

    private static void refuseDryRun() {
        if (ChangeRequest.isCurrentDryRun()) {
            throw ApiException.invalid("pairing has no dry run", "leave dryRun out");
        }
    }

    private static MirrorSchemas.MirrorPeer view(MirrorPeer peer) {
        return new MirrorSchemas.MirrorPeer(
                peer.name(),
                peer.link().map(MirrorPeer.Link::cluster).orElse(null),
                peer.link().map(MirrorPeer.Link::addresses).orElse(List.of()),
                peer.invitation().map(each -> MirrorViews.time(each.expiresMillis())).orElse(null));
    }
}
