package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas;
import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.security.PeerInvitation;
import io.ashlar.security.Secrets;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Pairs this cluster with others. One invites; the other replaces the invitation by a token that
 * only the two know.
 */
public record PairingOperations(
        ControlAccess control,
        KeyOperations keys,
        PeerClient.Connector connector,
        Optional<ApiSecurity> security) {
    private static final Duration INVITATION_LIFE = Duration.ofDays(1);
    private static final Pattern ADDRESS =
            Pattern.compile("([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}]):[1-9][0-9]{0,4}");

    public List<Schemas.MirrorPeer> list() {
        return control.current().mirrors().peers().values().stream()
                .map(PairingOperations::view)
                .toList();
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
    public Schemas.PeerInvitation invite(String name, Schemas.InvitePeer request) {
        refuseDryRun();
        keys.shared();
        Optional<MirrorPeer> former = find(name);
        var invitation =
                new PeerInvitation(
                        control.newest().clusterId(),
                        ownAddresses(request.addresses()),
                        caFingerprint(),
                        PeerInvitation.newToken());
        long expires = control.env().millis() + INVITATION_LIFE.toMillis();
        var stored = new MirrorPeer.Invitation(Secrets.hash(invitation.token()), expires);
        control.submitPlain(
                new MirrorCommand.SetMirrorPeer(
                        new MirrorPeer(name, Optional.of(stored), former.flatMap(MirrorPeer::link)),
                        former));
        return new Schemas.PeerInvitation(invitation.text(), Timestamps.of(expires));
    }

    public Schemas.MirrorPeer add(String name, Schemas.AddPeer request) {
        refuseDryRun();
        PeerInvitation invitation =
                PeerInvitation.parse(String.valueOf(request.invitationSecret()))
                        .orElseThrow(() ->
                                ControlException.invalid(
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
                new MirrorCommand.SetMirrorPeer(
                        new MirrorPeer(name, Optional.empty(), Optional.of(link)), find(name));
        control.check(command); // before the invitation is used up
        try (PeerClient peer = connector.connect(name, link, invitation.token())) {
            peer.pair(
                    new Schemas.PeerPairing(
                            control.newest().clusterId(),
                            ownAddresses(request.addresses()),
                            caFingerprint(),
                            token));
        }
        control.submit(command);
        return view(command.peer());
    }

    /** The inviting side of a pairing. Returns the id of the other cluster. */
    public UUID accept(Schemas.PeerPairing pairing, Caller.OfPeer caller) {
        String token = String.valueOf(pairing.secret());
        if (pairing.cluster() == null || !PeerInvitation.isToken(token)) {
            throw ControlException.invalid(
                    "'cluster' or 'secret' is missing", "use 'ashlar mirror peer add'");
        }
        Optional<MirrorPeer> invited = find(caller.name());
        if (invited.flatMap(MirrorPeer::invitation)
                .filter(each -> each.tokenHash().equals(caller.tokenHash()))
                .isEmpty()) {
            throw ControlException.forbidden(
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
                new MirrorCommand.SetMirrorPeer(
                        new MirrorPeer(caller.name(), Optional.empty(), Optional.of(link)),
                        invited));
        return link.cluster();
    }

    private MirrorPeer.Link link(
            String name,
            UUID cluster,
            @Nullable List<String> addresses,
            String caFingerprint,
            String token) {
        if (!caFingerprint.matches(security.isPresent() ? "[0-9a-f]{64}" : "")) {
            throw ControlException.invalid(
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

    public Schemas.MirrorPeer change(String name, Schemas.ChangePeer request) {
        ControlState state = control.current();
        MirrorPeer.Link link =
                PeerClients.link(state, name).withAddresses(checked(request.addresses()));
        MirrorPeer former = Objects.requireNonNull(state.mirrors().peers().get(name));
        control.submit(new MirrorCommand.SetMirrorPeer(former.with(link), Optional.of(former)));
        return view(former.with(link));
    }

    public void remove(String name, boolean isForced) {
        for (Mirror mirror : control.current().mirrors().all().values()) {
            if (mirror.peer().equals(name) && !isForced) {
                throw ControlException.conflict(
                        "in_use",
                        "mirror " + mirror.name() + " uses peer " + name,
                        "delete it first, or revoke the token with --force");
            }
        }
        control.submit(new MirrorCommand.DeleteMirrorPeer(name));
    }

    private List<String> ownAddresses(@Nullable List<String> given) {
        return checked(
                given != null
                        ? given
                        : control.newest().servers().stream()
                                .map(node -> node.addresses().api())
                                .limit(Limits.MIRROR_ADDRESSES_MAX)
                                .toList());
    }

    private static List<String> checked(@Nullable List<String> addresses) {
        if (addresses == null
                || addresses.isEmpty()
                || addresses.size() > Limits.MIRROR_ADDRESSES_MAX) {
            throw ControlException.invalid(
                    "there are no addresses, or too many",
                    "give 1 to " + Limits.MIRROR_ADDRESSES_MAX);
        }
        for (String address : addresses) {
            if (!isAddress(String.valueOf(address))) {
                throw ControlException.invalid(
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
            throw ControlException.invalid("pairing has no dry run", "leave dryRun out");
        }
    }

    private static Schemas.MirrorPeer view(MirrorPeer peer) {
        return new Schemas.MirrorPeer(
                peer.name(),
                peer.link().map(MirrorPeer.Link::cluster).orElse(null),
                peer.link().map(MirrorPeer.Link::addresses).orElse(List.of()),
                peer.invitation().map(each -> Timestamps.of(each.expiresMillis())).orElse(null));
    }
}
