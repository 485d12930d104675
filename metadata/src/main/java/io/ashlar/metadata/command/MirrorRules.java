package io.ashlar.metadata.command;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.MirrorEdit.Refusal;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.Mirror.Role;
import io.ashlar.metadata.state.MirrorBook;
import io.ashlar.metadata.state.MirrorPoint;
import io.ashlar.metadata.state.Names;
import io.ashlar.metadata.state.Pool;
import io.ashlar.metadata.state.SnapshotRecord;
import io.ashlar.metadata.state.VolumeRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;

/** Commands about mirrors (docs/protocol.md, "Mirrors"). */
final class MirrorRules {
    /** The points that a destination keeps, and the acknowledged ones that a source keeps. */
    private static final int POINTS_KEPT = 2;

    private static final String CHANGED = "it has changed meanwhile; try again";

    private MirrorRules() {}

    static Result create(Step step, Command.CreateMirror command) {
        ControlState state = step.state();
        MirrorBook book = state.mirrors();
        if (!Names.isName(command.name()) || !Names.isName(command.pool())) {
            String wrong = Names.isName(command.name()) ? command.pool() : command.name();
            return step.rejected(
                    Reason.INVALID,
                    "the name " + Names.quoted(wrong) + " is not allowed; " + Names.NAME_RULE);
        }
        if (!book.peers().containsKey(command.peer())) {
            return MirrorPeerRules.notFound(step, command.peer());
        }
        boolean isSource = !command.volumes().isEmpty();
        String pool =
                command.volumes().keySet().stream()
                        .findFirst()
                        .map(state.volumes()::get)
                        .map(volume -> state.pools().get(volume.pool()))
                        .map(Pool::name)
                        .orElse(command.pool());
        MirrorEdit edit =
                new MirrorEdit(
                        step,
                        new Mirror(
                                command.name(),
                                command.id(),
                                command.peer(),
                                pool,
                                0,
                                isSource ? Role.SOURCE : Role.DESTINATION,
                                Collections.emptySortedMap(),
                                command.settings(),
                                isSource ? Optional.of(command.pool()) : Optional.empty(),
                                List.of(),
                                Optional.empty(),
                                Optional.empty(),
                                0,
                                Mirror.Verification.NONE,
                                Mirror.Problems.NONE,
                                false));
        try {
            edit.require(
                    !book.all().containsKey(command.name()) && book.withId(command.id()).isEmpty(),
                    Reason.EXISTS,
                    "it exists already; choose another name");
            edit.require(
                    book.all().size() < Limits.MIRRORS_MAX,
                    Reason.INVALID,
                    "there are "
                            + Limits.MIRRORS_MAX
                            + " mirrors already; add the volumes to one of them");
            configure(edit, command.settings());
            if (isSource) {
                setVolumes(edit, command.volumes());
            }
        } catch (Refusal refusal) {
            return refusal.toResult(step);
        }
        return step.applied(state.withMirrors(book.with(edit.next.done())));
    }

    static Result change(Step step, Command.ChangeMirror command) {
        MirrorBook book = step.state().mirrors();
        Mirror mirror = book.withId(command.mirror()).orElse(null);
        if (mirror == null) {
            return step.rejected(
                    Reason.NOT_FOUND,
                    "the mirror was deleted; list the others with 'ashlar mirror status'");
        }
        MirrorEdit edit = new MirrorEdit(step, mirror);
        try {
            checkConditions(edit, command);
            dispatch(edit, command.change());
        } catch (Refusal refusal) {
            return refusal.toResult(step);
        }
        ControlState state =
                withNewLayers(step.state(), edit.step().state(), command.held().keySet());
        return step.applied(
                state.withMirrors(
                        command.change() instanceof MirrorChange.Delete
                                ? book.without(mirror.name())
                                : book.with(edit.next.done())));
    }

    /** Only a stale access epoch is {@link Reason#STALE}, because that makes the barrier retry. */
    private static void checkConditions(MirrorEdit edit, Command.ChangeMirror command)
            throws Refusal {
        Set<VolumeId> toHold =
                command.change() instanceof MirrorChange.BehindBarrier
                        ? edit.before.volumes().keySet()
                        : Set.of();
        boolean isCurrent =
                command.expectedRevision() == 0
                        || command.expectedRevision() == edit.before.revision();
        edit.require(isCurrent && command.held().keySet().equals(toHold), Reason.IN_USE, CHANGED);
        for (var held : command.held().entrySet()) {
            VolumeRecord volume = edit.volume(held.getKey());
            if (volume.accessEpoch() != held.getValue()) {
                edit.accept(VolumeRules.staleEpoch(edit.step(), volume, held.getValue()));
            }
        }
    }

    /** An owner resumes when it sees a new layer. */
    private static ControlState withNewLayers(
            ControlState before, ControlState after, Set<VolumeId> held) {
        List<VolumeRecord> opened = new ArrayList<>();
        for (VolumeId id : held) {
            VolumeRecord volume = after.volumes().get(id);
            if (volume != null && volume.layer() == VolumeRules.present(before, id).layer()) {
                opened.add(volume.with(volume.layers().opened()));
            }
        }
        return opened.isEmpty() ? after : after.withVolumes(opened);
    }

    private static void dispatch(MirrorEdit edit, MirrorChange change) throws Refusal {
        switch (change) {
            case MirrorChange.Configure(var settings) -> configure(edit, settings);
            case MirrorChange.SetVolumes(var volumes) -> setVolumes(edit, volumes);
            case MirrorChange.AddCopy c -> addCopy(edit, c);
            case MirrorChange.TakePoint(var id, long millis) -> takePoint(edit, id, millis);
            case MirrorChange.Acknowledge(var point) -> acknowledge(edit, point);
            case MirrorChange.Begin c -> begin(edit, c);
            case MirrorChange.Progress c -> progress(edit, c);
            case MirrorChange.Finish c -> finish(edit, c);
            case MirrorChange.Demote(var id, long millis) -> {
                takePoint(edit, id, millis);
                edit.next.role = Role.DEMOTED;
            }
            case MirrorChange.Release _ -> {
                requireRole(edit, Role.DEMOTED);
                edit.next.role = Role.RELEASED;
            }
            case MirrorChange.Follow _ -> {
                requireRole(edit, Role.RELEASED, Role.DEMOTED);
                edit.next.role = Role.DESTINATION;
            }
            case MirrorChange.Promote(var from) -> promote(edit, from);
            case MirrorChange.Resync c -> resync(edit, c);
            case MirrorChange.Rehearse(var suffix) -> rehearse(edit, suffix);
            case MirrorChange.Note(var problems) -> edit.next.problems = problems;
            case MirrorChange.Verify(var verification) -> {
                requireRole(edit, Role.DESTINATION);
                newest(edit);
                edit.next.verification = verification;
            }
            case MirrorChange.Delete(var from) -> {
                edit.require(edit.before.role() == from, Reason.IN_USE, CHANGED);
                edit.cancelTransfer();
                edit.retainVolumes(Set.of());
            }
        }
    }

    private static void requireRole(MirrorEdit edit, Role... roles) throws Refusal {
        edit.require(
                List.of(roles).contains(edit.before.role()),
                Reason.IN_USE,
                "this cluster's role is "
                        + edit.before.role().label()
                        + "; run this where the role is "
                        + roles[0].label());
    }

    private static MirrorPoint newest(MirrorEdit edit) throws Refusal {
        edit.require(
                !edit.before.points().isEmpty(),
                Reason.IN_USE,
                edit.before.isRecovered()
                        ? "it has no point since this cluster was recovered; resync it, or delete it to use its volumes as they are"
                        : "it has no complete point yet; wait for the first copy");
        return edit.before.points().getLast();
    }

    private static void configure(MirrorEdit edit, Mirror.Settings settings) throws Refusal {
        edit.require(
                settings.rpoSeconds() >= Limits.RPO_SECONDS_MIN
                        && settings.rpoSeconds() <= Limits.RPO_SECONDS_MAX,
                Reason.INVALID,
                "an RPO of " + settings.rpoSeconds() + " s; use 10 seconds to 7 days");
        edit.require(
                settings.bytesPerSecond() == 0
                        || settings.bytesPerSecond() >= Limits.MIRROR_RATE_MIN,
                Reason.INVALID,
                "a rate of "
                        + settings.bytesPerSecond()
                        + " bytes per second; use at least 64 KiB, or 0 for no limit");
        edit.next.settings = settings;
    }

    // ---- source

    private static void setVolumes(MirrorEdit edit, SortedMap<VolumeId, UUID> volumes)
            throws Refusal {
        requireRole(edit, Role.SOURCE);
        edit.require(
                !volumes.isEmpty() && volumes.size() <= Limits.VOLUMES_PER_MIRROR_MAX,
                Reason.INVALID,
                volumes.size() + " volumes; name 1 to " + Limits.VOLUMES_PER_MIRROR_MAX);
        edit.retainVolumes(volumes.keySet());
        for (var each : volumes.entrySet()) {
            if (!edit.next.volumes.containsKey(each.getKey())) {
                add(edit, each.getKey(), each.getValue());
            }
        }
    }

    private static void add(MirrorEdit edit, VolumeId id, UUID key) throws Refusal {
        ControlState state = edit.step().state();
        VolumeRecord volume = state.volumes().get(id);
        if (volume == null || volume.isTrashed()) {
            edit.accept(VolumeRules.notFound(edit.step(), id));
        }
        String name = state.nameOf(id);
        edit.require(
                !state.mirrors().byVolume().containsKey(id),
                Reason.IN_USE,
                name + " is in another mirror; take it out of that one first");
        edit.require(
                !state.isIncomplete(id),
                Reason.IN_USE,
                name + " is being imported or restored; wait until it is complete");
        edit.require(
                !state.mappingBook().snapshotViews().containsKey(id),
                Reason.INVALID,
                name + " is a mapped snapshot; mirror a clone of it");
        edit.require(!edit.next.volumes.containsValue(key), Reason.IN_USE, CHANGED);
        edit.next.volumes.put(id, key);
    }

    private static void takePoint(MirrorEdit edit, UUID id, long millis) throws Refusal {
        requireRole(edit, Role.SOURCE);
        edit.require(
                edit.before.points().size() < Limits.MIRROR_POINTS_MAX,
                Reason.IN_USE,
                "too many points are waiting for the peer; wait until it has caught up");
        edit.addPoint(id, millis, edit.before.volumes().keySet(), false);
    }

    private static void acknowledge(MirrorEdit edit, Optional<UUID> point) throws Refusal {
        requireRole(edit, Role.SOURCE, Role.DEMOTED);
        edit.next.offeredPool = Optional.empty();
        edit.next.acknowledged = point;
        point.flatMap(edit.before::point)
                .ifPresent(common ->
                        edit.retire(edit.before.points().indexOf(common) + 1 - POINTS_KEPT));
    }

    // ---- destination

    private static void addCopy(MirrorEdit edit, MirrorChange.AddCopy change) throws Refusal {
        requireRole(edit, Role.DESTINATION);
        Step step = edit.step();
        edit.accept(ControlStateMachine.apply(step.state(), step.index(), change.creation()));
        add(edit, new VolumeId(step.state().nextVolumeId()), change.key());
    }

    private static void begin(MirrorEdit edit, MirrorChange.Begin change) throws Refusal {
        requireRole(edit, Role.DESTINATION);
        edit.require(
                !edit.before.isRecovered()
                        && edit.before.volumes().keySet().containsAll(change.sizes().keySet()),
                Reason.IN_USE,
                CHANGED);
        edit.cancelTransfer();
        Optional<MirrorPoint> common = change.transfer().base().flatMap(edit.before::point);
        for (var each : change.sizes().entrySet()) {
            VolumeId id = each.getKey();
            long bytes = each.getValue();
            edit.require(VolumeRules.isSize(bytes), Reason.INVALID, VolumeRules.sizeProblem(bytes));
            SnapshotRecord base = null;
            if (change.incremental().contains(id)) {
                base = common.map(point -> point.snapshotOf(edit.volume(id))).orElse(null);
                edit.require(base != null && base.bytes() <= bytes, Reason.IN_USE, CHANGED);
            }
            edit.beginImport(id, change.transfer().stream(), bytes, base);
        }
        edit.next.transfer = Optional.of(change.transfer());
    }

    private static Mirror.Transfer running(MirrorEdit edit, UUID stream) throws Refusal {
        Optional<Mirror.Transfer> transfer =
                edit.before.transfer().filter(each -> each.stream().equals(stream));
        edit.require(transfer.isPresent(), Reason.IN_USE, CHANGED);
        return transfer.orElseThrow();
    }

    private static void progress(MirrorEdit edit, MirrorChange.Progress change) throws Refusal {
        Mirror.Transfer old = running(edit, change.stream());
        edit.next.transfer =
                Optional.of(
                        new Mirror.Transfer(
                                old.stream(),
                                old.point(),
                                old.millis(),
                                old.base(),
                                change.done()));
        edit.next.receivedBytes += change.bytes();
    }

    private static void finish(MirrorEdit edit, MirrorChange.Finish change) throws Refusal {
        Mirror.Transfer transfer = running(edit, change.stream());
        SortedSet<VolumeId> written = edit.endTransfer();
        edit.retainVolumes(written);
        edit.retire(edit.next.points.size() + 1 - POINTS_KEPT);
        edit.addPoint(transfer.point(), transfer.millis(), written, false);
        edit.next.receivedBytes += change.bytes();
    }

    private static void rehearse(MirrorEdit edit, String suffix) throws Refusal {
        for (var each : newest(edit).layers().entrySet()) {
            VolumeRecord volume = edit.volume(each.getKey());
            edit.accept(
                    CloneRules.clone(
                            edit.step(),
                            new Command.CloneVolume(
                                    volume.name() + suffix,
                                    volume.id(),
                                    each.getValue(),
                                    volume.owner(),
                                    -1)));
        }
    }

    // ---- changes of role

    private static void promote(MirrorEdit edit, Role from) throws Refusal {
        edit.require(edit.before.role() == from && from != Role.SOURCE, Reason.IN_USE, CHANGED);
        MirrorPoint point = newest(edit);
        edit.cancelTransfer();
        edit.retainVolumes(point.layers().keySet());
        edit.next.acknowledged = edit.before.recoveryPoint().map(MirrorPoint::id);
        restartAs(edit, Role.SOURCE);
    }

    private static void resync(MirrorEdit edit, MirrorChange.Resync change) throws Refusal {
        edit.cancelTransfer();
        Set<VolumeId> withData =
                edit.before.role() == Role.SOURCE || edit.before.isRecovered()
                        ? edit.before.volumes().keySet()
                        : newest(edit).layers().keySet();
        restartAs(edit, Role.DESTINATION);
        edit.addPoint(change.id(), change.millis(), withData, true);
        if (edit.before.isRecovered()) {
            edit.forgetPoints(); // the snapshots stay, but they may hold half a transfer
            edit.next.isRecovered = false;
        }
    }

    private static void restartAs(MirrorEdit edit, Role role) {
        if (!edit.before.verification().mismatch().isEmpty()) {
            edit.forgetPoints(); // they must not be the base of a difference
        }
        edit.next.role = role;
        edit.next.verification = Mirror.Verification.NONE;
        edit.next.problems = Mirror.Problems.NONE;
    }
}
