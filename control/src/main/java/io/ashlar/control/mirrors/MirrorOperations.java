package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.PeerReport;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.Mirror.Role;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;

/** Operators' requests about mirrors. */
public record MirrorOperations(ControlAccess control, MirrorServices services) {

    public List<Schemas.MirrorStatus> list() {
        return MirrorViews.all(control.current(), control.env().millis());
    }

    public Schemas.MirrorStatus sync(String name) {
        return change(
                name,
                (_, _) ->
                        new MirrorChange.TakePoint(control.env().newId(), control.env().millis()));
    }

    public Schemas.MirrorStatus failOver(String name) {
        return change(name, this::demotion);
    }

    public Schemas.MirrorStatus promote(String name, boolean isForced) {
        return change(name, (_, mirror) -> promotion(mirror, isForced));
    }

    public Schemas.MirrorStatus accept(String name) {
        return change(name, (_, mirror) -> acceptance(mirror));
    }

    public Schemas.MirrorStatus resync(String name) {
        return change(name, this::resync);
    }

    public Schemas.MirrorStatus verify(String name) {
        return change(name, (_, mirror) -> verification(mirror.verification()));
    }

    private static MirrorChange verification(Mirror.Verification present) {
        return new MirrorChange.Verify(present.at(present.running().orElse(Mirror.Cursor.START)));
    }

    private Schemas.MirrorStatus change(
            String name, BiFunction<ControlState, Mirror, MirrorChange> decision) {
        ControlState state = control.current();
        Mirror mirror = named(state, name);
        services.commands().submit(mirror, 0, decision.apply(state, mirror));
        return show(name);
    }

    public Schemas.MirrorStatus rehearse(String name, Schemas.RehearseMirror request) {
        String suffix = Objects.requireNonNullElse(request.suffix(), "-rehearsal");
        services.commands()
                .submit(named(control.current(), name), 0, new MirrorChange.Rehearse(suffix));
        return show(name);
    }

    private static Mirror named(ControlState state, String name) {
        return ControlException.found(
                state.mirrors().all().get(name),
                "there is no mirror " + Names.quoted(name),
                "list them with 'ashlar mirror status'");
    }

    public Schemas.MirrorStatus show(String name) {
        ControlState state = control.current();
        return MirrorViews.of(state, named(state, name), control.env().millis());
    }

    static void require(boolean condition, Mirror mirror, String problem, String remedy) {
        if (!condition) {
            throw ControlException.conflict(
                    "in_use", "mirror " + mirror.name() + ": " + problem, remedy);
        }
    }

    // ---- definition

    public Schemas.MirrorStatus set(String name, Schemas.SetMirror request) {
        ControlState state = control.current();
        Mirror mirror = state.mirrors().all().get(name);
        var definitions = new MirrorDefinitions(control, services);
        if (mirror == null) {
            definitions.create(state, name, request);
        } else {
            definitions.change(state, mirror, request);
        }
        return show(name);
    }

    public void delete(String name, boolean isForced) {
        Mirror mirror = named(control.current(), name);
        require(
                isForced || mirror.role() == Role.SOURCE,
                mirror,
                "this cluster is not the source, and hosts could then write to its copies",
                "add --force if that is intended");
        services.commands().submit(mirror, 0, new MirrorChange.Delete(mirror.role()));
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
        Schemas.PeerPoint newest = peer.points().isEmpty() ? null : peer.points().getLast();
        boolean hasAll =
                newest != null
                        && !newest.abandoned()
                        && newest.sizes().keySet().containsAll(mirror.volumes().values());
        require(
                hasAll,
                mirror,
                "the peer has no complete copy yet",
                "wait for it with 'ashlar mirror sync'");
        return new MirrorChange.Demote(control.env().newId(), control.env().millis());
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
        return new MirrorChange.Resync(control.env().newId(), control.env().millis());
    }
}
