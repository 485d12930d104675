package io.ashlar.node.api.mirrors;

import io.ashlar.api.MirrorSchemas;
import io.ashlar.api.MirrorSchemas.PeerReport;
import io.ashlar.api.MirrorSchemas.PeerVolume;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.MirrorChange;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.Mirror.Role;
import io.ashlar.metadata.state.MirrorPeer;
import io.ashlar.metadata.state.Names;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiRequest;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.volumes.VolumeHandlers;
import io.ashlar.node.mirror.MirrorServices;
import io.ashlar.node.mirror.PeerClients;
import io.ashlar.node.mirror.PeerReports;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** Operators' requests about mirrors. */
public final class MirrorHandlers {
    static final Mirror.Settings DEFAULTS = new Mirror.Settings(60, 0, false);

    private final MirrorServices services;
    private final ControlAccess control;

    public MirrorHandlers(MirrorServices services) {
        this.services = services;
        this.control = services.control();
    }

    public void addRoutes(Routes routes) {
        routes.named(
                "/v1/mirrors",
                r -> MirrorViews.all(control.current()),
                MirrorSchemas.MirrorStatus::name);
        String one = "/v1/mirrors/{mirror}";
        routes.get(one, (r, p) -> show(p.get("mirror")));
        routes.add(
                "PUT", one, (r, p) -> set(p.get("mirror"), r.body(MirrorSchemas.SetMirror.class)));
        routes.add(
                "DELETE",
                one,
                (r, p) -> delete(named(control.current(), p.get("mirror")), r.flag("force")));
        addAction(
                routes,
                one + "/sync",
                (_, _, _) ->
                        new MirrorChange.TakePoint(UUID.randomUUID(), System.currentTimeMillis()));
        addAction(routes, one + "/failover", (state, mirror, _) -> demotion(state, mirror));
        addAction(routes, one + "/promote", (_, mirror, r) -> promotion(mirror, r.flag("force")));
        addAction(routes, one + "/resync", (state, mirror, _) -> resync(state, mirror));
        routes.add(
                "POST",
                one + "/rehearse",
                (r, p) -> rehearse(p.get("mirror"), r.body(MirrorSchemas.RehearseMirror.class)));
        addAction(
                routes,
                one + "/verify",
                (_, mirror, _) ->
                        new MirrorChange.Verify(
                                mirror.verification()
                                        .at(
                                                mirror.verification()
                                                        .running()
                                                        .orElse(Mirror.Cursor.START))));
    }

    private interface Action {
        MirrorChange decide(ControlState state, Mirror mirror, ApiRequest request);
    }

    private void addAction(Routes routes, String pattern, Action action) {
        routes.add(
                "POST",
                pattern,
                (r, p) -> {
                    ControlState state = control.current();
                    Mirror mirror = named(state, p.get("mirror"));
                    services.commands().submit(mirror, 0, action.decide(state, mirror, r));
                    return show(mirror.name());
                });
    }

    private ApiResponse rehearse(String name, MirrorSchemas.RehearseMirror request) {
        String suffix = Objects.requireNonNullElse(request.suffix(), "-rehearsal");
        services.commands()
                .submit(named(control.current(), name), 0, new MirrorChange.Rehearse(suffix));
        return show(name);
    }

    private static Mirror named(ControlState state, String name) {
        Mirror mirror = state.mirrors().all().get(name);
        if (mirror == null) {
            throw ApiException.notFound(
                    "there is no mirror " + Names.quoted(name),
                    "list them with 'ashlar mirror status'");
        }
        return mirror;
    }

    private ApiResponse show(String name) {
        ControlState state = control.current();
        return ApiResponse.ok(MirrorViews.of(state, named(state, name)));
    }

    private static void require(boolean condition, Mirror mirror, String problem, String remedy) {
        if (!condition) {
            throw new ApiException(
                    409, "in_use", "mirror " + mirror.name() + ": " + problem, remedy);
        }
    }

    // ---- definition

    private ApiResponse set(String name, MirrorSchemas.SetMirror request) {
        ControlState state = control.current();
        Mirror mirror = state.mirrors().all().get(name);
        if (mirror == null) {
            create(state, name, request);
        } else {
            change(state, mirror, request);
        }
        return show(name);
    }

    private void create(ControlState state, String name, MirrorSchemas.SetMirror request) {
        if (request.volumes() == null || request.volumes().isEmpty()) {
            throw ApiException.notFound(
                    "there is no mirror " + Names.quoted(name), "name its volumes to create it");
        }
        String peer = request.peer() != null ? request.peer() : onlyPeer(state);
        var command =
                new Command.CreateMirror(
                        name,
                        UUID.randomUUID(),
                        peer,
                        keyed(state, request.volumes()),
                        Objects.requireNonNullElse(request.pool(), "default"),
                        settings(DEFAULTS, request));
        control.check(command);
        checkWithPeer(
                state,
                peer,
                command.id(),
                new MirrorSchemas.PeerOffer(
                        name, command.pool(), PeerReports.volumes(state, command.volumes()), true));
        control.submit(command);
    }

    private static String onlyPeer(ControlState state) {
        SortedMap<String, MirrorPeer> peers = state.mirrors().peers();
        if (peers.size() != 1) {
            throw ApiException.invalid(
                    "this cluster has " + peers.size() + " peers",
                    peers.isEmpty()
                            ? "pair it with 'ashlar mirror peer invite'"
                            : "name one with --peer");
        }
        return peers.firstKey();
    }

    private void change(ControlState state, Mirror mirror, MirrorSchemas.SetMirror request) {
        require(
                request.peer() == null || request.peer().equals(mirror.peer()),
                mirror,
                "its peer is " + mirror.peer(),
                "delete it to mirror to another");
        Mirror.Settings settings = settings(mirror.settings(), request);
        require(
                mirror.role().sends()
                        || (settings.rpoSeconds() == mirror.settings().rpoSeconds()
                                && settings.bytesPerSecond() == mirror.settings().bytesPerSecond()),
                mirror,
                "this cluster is not the source",
                "change the RPO and the rate there");
        var configure = new MirrorChange.Configure(settings);
        control.check(
                new Command.ChangeMirror(mirror.id(), 0, Collections.emptySortedMap(), configure));
        SortedMap<VolumeId, UUID> volumes =
                request.volumes() == null ? mirror.volumes() : keyed(state, request.volumes());
        SortedMap<VolumeId, UUID> added = new TreeMap<>(volumes);
        added.keySet().removeAll(mirror.volumes().keySet());
        if (!added.isEmpty() && mirror.role() == Role.SOURCE) {
            checkWithPeer(
                    state,
                    mirror.peer(),
                    mirror.id(),
                    new MirrorSchemas.PeerOffer(
                            mirror.name(),
                            mirror.offeredPool().orElse(mirror.pool()),
                            PeerReports.volumes(state, added),
                            true));
        }
        services.commands().submit(mirror, 0, configure);
        if (!volumes.keySet().equals(mirror.volumes().keySet())) {
            services.commands().submit(mirror, 0, new MirrorChange.SetVolumes(volumes));
        }
    }

    private void checkWithPeer(
            ControlState state, String peer, UUID mirror, MirrorSchemas.PeerOffer offer) {
        boolean isOpen = PeerClients.link(state, peer).caFingerprint().isEmpty();
        for (PeerVolume volume : Objects.requireNonNull(offer.volumes())) {
            if (isOpen && volume.encrypted()) {
                throw ApiException.invalid(
                        "volume "
                                + volume.name()
                                + " is encrypted, and the link between open clusters is not",
                        "secure both clusters, and pair them again");
            }
        }
        services.peers().of(peer).offer(mirror, offer);
    }

    private static SortedMap<VolumeId, UUID> keyed(ControlState state, List<String> names) {
        SortedMap<VolumeId, UUID> volumes = new TreeMap<>();
        names.forEach(name ->
                volumes.put(
                        VolumeHandlers.named(state, String.valueOf(name)).id(), UUID.randomUUID()));
        return volumes;
    }

    private static Mirror.Settings settings(Mirror.Settings old, MirrorSchemas.SetMirror request) {
        return new Mirror.Settings(
                Objects.requireNonNullElse(request.rpoSeconds(), old.rpoSeconds()),
                Objects.requireNonNullElse(request.bytesPerSecond(), old.bytesPerSecond()),
                Objects.requireNonNullElse(request.paused(), old.isPaused()));
    }

    private ApiResponse delete(Mirror mirror, boolean isForced) {
        require(
                isForced || mirror.role() == Role.SOURCE,
                mirror,
                "this cluster is not the source, and hosts could then write to its copies",
                "add --force if that is intended");
        services.commands().submit(mirror, 0, new MirrorChange.Delete(mirror.role()));
        return ApiResponse.empty();
    }

    // ---- changes of role

    /** Hosts lose the volumes at once, so this refuses a failover that would not complete soon. */
    private MirrorChange demotion(ControlState state, Mirror mirror) {
        require(
                mirror.role() == Role.SOURCE,
                mirror,
                "this cluster's role is " + mirror.role().label(),
                "run this on the source, or 'ashlar mirror promote --force' if that is lost");
        PeerReport peer = services.peers().of(mirror.peer()).report(mirror.id());
        require(
                !PeerReports.isSplit(PeerReports.of(state, mirror), peer) && !peer.mismatched(),
                mirror,
                "the clusters have different data",
                "run 'ashlar mirror resync' on the one whose data is to be replaced");
        require(
                !peer.paused() && !mirror.settings().isPaused(),
                mirror,
                "it is paused",
                "resume it on both clusters");
        require(
                peer.error().isEmpty(),
                mirror,
                "the peer reports a failure",
                "look at 'ashlar mirror status'");
        boolean hasAll =
                !peer.points().isEmpty()
                        && !peer.points().getLast().abandoned()
                        && peer.points()
                                .getLast()
                                .sizes()
                                .keySet()
                                .containsAll(mirror.volumes().values());
        require(
                hasAll,
                mirror,
                "the peer has no complete copy yet",
                "wait for it with 'ashlar mirror sync'");
        return new MirrorChange.Demote(UUID.randomUUID(), System.currentTimeMillis());
    }

    private static MirrorChange promotion(Mirror mirror, boolean isForced) {
        require(
                mirror.role() != Role.SOURCE,
                mirror,
                "this cluster is the source already",
                "there is nothing to do");
        require(
                isForced || mirror.role() == Role.DEMOTED,
                mirror,
                "the peer may be serving hosts, and may have newer writes",
                "run 'ashlar mirror failover' there, or add --force if it is lost");
        return new MirrorChange.Promote(mirror.role());
    }

    private MirrorChange resync(ControlState state, Mirror mirror) {
        PeerReport peer = services.peers().of(mirror.peer()).report(mirror.id());
        PeerReport own = PeerReports.of(state, mirror);
        require(
                PeerReports.role(peer).sends(),
                mirror,
                "the peer is not a source",
                "promote it first, or run this there");
        require(
                PeerReports.isSplit(own, peer) || own.mismatched(),
                mirror,
                "this cluster follows the peer already",
                "there is nothing to do");
        return new MirrorChange.Resync(UUID.randomUUID(), System.currentTimeMillis());
    }
}
