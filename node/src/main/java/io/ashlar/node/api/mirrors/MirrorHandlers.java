package io.ashlar.node.api.mirrors;

import io.ashlar.api.MirrorSchemas;
import io.ashlar.api.MirrorSchemas.PeerReport;
import io.ashlar.metadata.command.MirrorChange;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.Mirror.Role;
import io.ashlar.metadata.state.Names;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiRequest;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.mirror.MirrorServices;
import io.ashlar.node.mirror.PeerReports;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/** Operators' requests about mirrors. */
public final class MirrorHandlers {
    private final MirrorServices services;
    private final ControlAccess control;
    private final MirrorDefinitions definitions;

    public MirrorHandlers(MirrorServices services) {
        this.services = services;
        this.control = services.control();
        this.definitions = new MirrorDefinitions(services);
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
        addAction(routes, one + "/accept", (_, mirror, _) -> acceptance(mirror));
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

    static void require(boolean condition, Mirror mirror, String problem, String remedy) {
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
            definitions.create(state, name, request);
        } else {
            definitions.change(state, mirror, request);
        }
        return show(name);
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
        PeerReport own = PeerReports.of(state, mirror);
        require(
                !PeerReports.isSplit(own, peer) && !peer.mismatched(),
                mirror,
                "the clusters have different data",
                "run 'ashlar mirror resync' on the one whose data is to be replaced");
        require(
                mirror.mismatch().isEmpty(),
                mirror,
                "its data has failed a verification",
                "check the data, and run 'ashlar mirror accept'");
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
        // Otherwise the final point carries the names.
        Optional<String> crossed =
                own.extras() != null && peer.extras() != null
                        ? Optional.empty()
                        : PeerReports.crossedName(own, peer);
        require(
                crossed.isEmpty(),
                mirror,
                "the peer's volume " + crossed.orElse("") + " is the copy of another volume",
                "rename the copies there to match");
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

    private static MirrorChange acceptance(Mirror mirror) {
        require(
                !mirror.mismatch().isEmpty(),
                mirror,
                "it has no mismatch",
                "there is nothing to do");
        require(
                mirror.role() == Role.SOURCE,
                mirror,
                "this cluster's role is " + mirror.role().label(),
                "copy the data again with 'ashlar mirror resync'");
        return new MirrorChange.Accept();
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
                PeerReports.isSplit(own, peer)
                        || own.mismatched()
                        || (!mirror.mismatch().isEmpty() && mirror.recoveryPoint().isPresent()),
                mirror,
                "this cluster follows the peer already",
                "there is nothing to do");
        return new MirrorChange.Resync(UUID.randomUUID(), System.currentTimeMillis());
    }
}
