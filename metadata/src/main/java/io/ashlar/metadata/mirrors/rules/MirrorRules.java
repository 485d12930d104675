package io.ashlar.metadata.mirrors.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.Mirror.Role;
import io.ashlar.metadata.mirrors.MirrorBook;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorExtras;
import io.ashlar.metadata.mirrors.MirrorIncoming;
import io.ashlar.metadata.mirrors.MirrorLimits;
import io.ashlar.metadata.mirrors.MirrorObservations;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.rules.CloneRules;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** Commands about mirrors (docs/dev/protocol.md, "Mirrors"). */
public final class MirrorRules {
    /** The points that a destination keeps, and the acknowledged ones that a source keeps. */
    static final int POINTS_KEPT = 2;

    static final String TOO_MANY_POINTS =
            "too many points are waiting for the peer; wait until it has caught up";

    private MirrorRules() {}

    public static Result apply(Step step, MirrorCommand command) {
        return switch (command) {
            case MirrorCommand.SetMirrorPeer c -> MirrorPeerRules.set(step, c);
            case MirrorCommand.DeleteMirrorPeer c -> MirrorPeerRules.delete(step, c);
            case MirrorCommand.CreateMirror c -> create(step, c);
            case MirrorCommand.ChangeMirror c -> change(step, c, MirrorEdit::new);
        };
    }

    static Result create(Step step, MirrorCommand.CreateMirror command) {
        ControlState state = step.state();
        MirrorBook book = state.mirrors();
        if (!Names.isName(command.name()) || !Names.isName(command.pool())) {
            String wrong = Names.isName(command.name()) ? command.pool() : command.name();
            throw Rejection.invalid(
                    "the name " + Names.quoted(wrong) + " is not allowed; " + Names.NAME_RULE);
        }
        if (!book.peers().containsKey(command.peer())) {
            throw MirrorPeerRules.notFound(command.peer());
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
                        command,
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
                                false,
                                MirrorExtras.NONE));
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
        return step.applied(state.withMirrors(book.with(edit.next.done())));
    }

    public static Result change(
            Step step, MirrorCommand.ChangeMirror command, MirrorEdit.Factory edits) {
        MirrorBook book = step.state().mirrors();
        Mirror mirror = book.withId(command.mirror()).orElse(null);
        if (mirror == null) {
            throw Rejection.notFound(
                    "the mirror was deleted; list the others with 'ashlar mirror status'");
        }
        MirrorEdit edit = edits.begin(step, command, mirror);
        checkConditions(edit, command);
        dispatch(edit, command.change());
        if (command.change() instanceof MirrorChange.TakePoint point
                && command.expectedRevision() == 0) {
            edit.recordRequest(point.id());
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
    private static void checkConditions(MirrorEdit edit, MirrorCommand.ChangeMirror command) {
        Set<VolumeId> toHold =
                command.change() instanceof MirrorChange.BehindBarrier
                        ? edit.before.volumes().keySet()
                        : Set.of();
        boolean isCurrent =
                command.expectedRevision() == 0
                        || command.expectedRevision() == edit.before.revision();
        edit.requireCurrent(isCurrent && command.held().keySet().equals(toHold));
        command.held().forEach((id, epoch) -> Refusals.requireEpoch(edit.volume(id), epoch));
    }

    /** An owner resumes when it sees a new layer. */
    private static ControlState withNewLayers(
            ControlState before, ControlState after, Set<VolumeId> held) {
        List<VolumeRecord> opened = new ArrayList<>();
        for (VolumeId id : held) {
            VolumeRecord volume = after.volumes().get(id);
            if (volume != null && volume.layer() == before.volume(id).layer()) {
                opened.add(volume.withLayers(volume.layers().opened()));
            }
        }
        return opened.isEmpty() ? after : after.withVolumes(opened);
    }

    private static void dispatch(MirrorEdit edit, MirrorChange change) {
        switch (change) {
            case MirrorChange.Configure(var settings) -> configure(edit, settings);
            case MirrorChange.SetVolumes(var volumes) -> setVolumes(edit, volumes);
            case MirrorChange.AddCopy c -> MirrorTransferRules.addCopy(edit, c);
            case MirrorChange.TakePoint(var id, long millis) -> takePoint(edit, id, millis);
            case MirrorChange.Acknowledge(var point) -> acknowledge(edit, point);
            case MirrorChange.Begin c -> MirrorTransferRules.begin(edit, c, MirrorIncoming.NONE);
            case MirrorChange.BeginWith(var begin, var incoming) ->
                    MirrorTransferRules.begin(edit, begin, incoming);
            case MirrorChange.Progress c -> MirrorTransferRules.progress(edit, c);
            case MirrorChange.Stall(var stream) -> MirrorTransferRules.stall(edit, stream);
            case MirrorChange.Finish c -> MirrorTransferRules.finish(edit, c);
            case MirrorChange.Supersede(var receiving) -> supersede(edit, receiving);
            case MirrorChange.SetSnapshots(boolean areMirrored) ->
                    edit.next.extras.hasSnapshots = areMirrored;
            case MirrorChange.AlignSnapshots c -> MirrorSnapshotRules.align(edit, c);
            case MirrorChange.SetPool(var pool) -> setPool(edit, pool);
            case MirrorChange.Demote(var id, long millis) -> {
                takePoint(edit, id, millis);
                edit.next.role = Role.DEMOTED;
            }
            case MirrorChange.Release _ -> {
                edit.requireRole(Role.DEMOTED);
                edit.next.role = Role.RELEASED;
            }
            case MirrorChange.Follow _ -> {
                edit.requireRole(Role.RELEASED, Role.DEMOTED);
                edit.next.role = Role.DESTINATION;
                edit.next.extras.requested.clear();
            }
            case MirrorChange.Promote(var from) -> promote(edit, from);
            case MirrorChange.Resync c -> resync(edit, c);
            case MirrorChange.Rehearse(var suffix) -> rehearse(edit, suffix);
            case MirrorChange.Note(var problems) -> {
                requireTexts(edit, problems.error(), problems.peerError());
                edit.next.problems = problems;
            }
            case MirrorChange.Observe(var observed) -> observe(edit, observed);
            case MirrorChange.Accept _ -> {
                edit.requireRole(Role.SOURCE);
                edit.next.extras.inheritedMismatch = "";
            }
            case MirrorChange.Verify(var verification) -> {
                edit.requireRole(Role.DESTINATION);
                newest(edit);
                requireTexts(edit, verification.mismatch());
                edit.next.verification = verification;
            }
            case MirrorChange.Delete(var from) -> delete(edit, from);
        }
    }

    private static MirrorPoint newest(MirrorEdit edit) {
        edit.require(
                !edit.before.points().isEmpty(),
                Reason.IN_USE,
                edit.before.isRecovered()
                        ? "it has no point since this cluster was recovered; resync it, or delete it to use its volumes as they are"
                        : "it has no complete point yet; wait for the first copy");
        return edit.before.points().getLast();
    }

    private static void configure(MirrorEdit edit, Mirror.Settings settings) {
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

    private static void setVolumes(MirrorEdit edit, SortedMap<VolumeId, UUID> volumes) {
        if (dropsOnlyWaiting(edit.before, volumes.keySet())) {
            edit.requireCurrent(
                    edit.before.volumes().keySet().stream()
                            .allMatch(id ->
                                    volumes.containsKey(id)
                                            || !edit.state().imports().running().containsKey(id)));
            edit.retainVolumes(volumes.keySet());
            return;
        }
        edit.requireRole(Role.SOURCE);
        edit.require(
                !volumes.isEmpty() && volumes.size() <= Limits.VOLUMES_PER_MIRROR_MAX,
                Reason.INVALID,
                volumes.size() + " volumes; name 1 to " + Limits.VOLUMES_PER_MIRROR_MAX);
        edit.retainVolumes(volumes.keySet());
        for (var each : volumes.entrySet()) {
            if (!edit.next.volumes.containsKey(each.getKey())) {
                edit.add(each.getKey(), each.getValue());
            }
        }
    }

    private static boolean dropsOnlyWaiting(Mirror mirror, Set<VolumeId> kept) {
        Set<VolumeId> dropped = new TreeSet<>(mirror.volumes().keySet());
        return dropped.containsAll(kept)
                && dropped.removeAll(kept)
                && !dropped.isEmpty()
                && mirror.extras().waiting().containsAll(dropped)
                && mirror.recoveryPoint().isPresent();
    }

    private static void takePoint(MirrorEdit edit, UUID id, long millis) {
        edit.requireRole(Role.SOURCE);
        edit.require(
                edit.before.points().size() < Limits.MIRROR_POINTS_MAX,
                Reason.IN_USE,
                TOO_MANY_POINTS);
        edit.addPoint(id, millis, edit.before.volumes().keySet(), false);
        edit.recordAttributes();
    }

    private static void acknowledge(MirrorEdit edit, Optional<UUID> point) {
        edit.requireRole(Role.SOURCE, Role.DEMOTED);
        edit.next.offeredPool = Optional.empty();
        edit.next.acknowledged = point;
        List<MirrorPoint> points = edit.before.points();
        int arrived = arrivedCount(edit.before, point);
        if (arrived > arrivedCount(edit.before, edit.before.acknowledged())) {
            edit.next.extras.requested.retainAll(
                    points.subList(arrived, points.size()).stream().map(MirrorPoint::id).toList());
        }
        edit.retire(arrived - POINTS_KEPT);
    }

    private static void supersede(MirrorEdit edit, UUID receiving) {
        edit.requireRole(Role.SOURCE, Role.DEMOTED);
        List<MirrorPoint> pending = edit.before.pendingPoints();
        int end = edit.before.point(receiving).map(pending::indexOf).orElse(0);
        edit.requireCurrent(end > 0);
        edit.retire(pending.subList(0, end));
    }

    /** The number of points up to and including this one; 0 if it does not exist. */
    private static int arrivedCount(Mirror mirror, Optional<UUID> point) {
        return point.flatMap(mirror::point).map(mirror.points()::indexOf).orElse(-1) + 1;
    }

    // ---- destination

    private static void setPool(MirrorEdit edit, String name) {
        edit.requireRole(Role.DESTINATION);
        Optional<Pool> pool = edit.state().poolNamed(name);
        edit.require(
                pool.isPresent(),
                Reason.NOT_FOUND,
                "there is no pool " + Names.quoted(name) + "; create it, or name another");
        for (VolumeId id : edit.before.volumes().keySet()) {
            edit.require(
                    edit.volume(id).pool() == pool.orElseThrow().id(),
                    Reason.IN_USE,
                    "volume "
                            + edit.volume(id).name()
                            + " is in another pool; move each copy with 'ashlar volume move-pool' first");
        }
        edit.next.pool = name;
    }

    private static void rehearse(MirrorEdit edit, String suffix) {
        for (var each : newest(edit).layers().entrySet()) {
            VolumeRecord volume = edit.volume(each.getKey());
            edit.accept(
                    CloneRules.clone(
                            edit.step(),
                            new SnapshotCommand.CloneVolume(
                                    volume.name() + suffix,
                                    volume.id(),
                                    each.getValue(),
                                    volume.owner(),
                                    -1)));
        }
    }

    // ---- changes of role

    private static void promote(MirrorEdit edit, Role from) {
        edit.requireCurrent(edit.before.role() == from && from != Role.SOURCE);
        Set<VolumeId> kept = new TreeSet<>(newest(edit).layers().keySet());
        for (VolumeId id : edit.before.extras().waiting()) {
            if (kept.size() < Limits.VOLUMES_PER_MIRROR_MAX) {
                kept.add(id);
            }
        }
        edit.cancelTransfer();
        edit.returnToNewestPoint();
        edit.dropCopies(kept);
        edit.next.extras.waiting.clear();
        edit.next.acknowledged = edit.before.recoveryPoint().map(MirrorPoint::id);
        restartAs(edit, Role.SOURCE);
    }

    private static void resync(MirrorEdit edit, MirrorChange.Resync change) {
        Mirror before = edit.before;
        edit.cancelTransfer();
        edit.returnToNewestPoint();
        Set<VolumeId> withData =
                before.role() == Role.SOURCE || before.isRecovered()
                        ? before.volumes().keySet()
                        : newest(edit).layers().keySet();
        restartAs(edit, Role.DESTINATION);
        edit.prepareResync();
        edit.addPoint(change.id(), change.millis(), withData, true);
        if (before.isRecovered()) {
            edit.forgetPoints(); // the snapshots stay, but they may hold half a transfer
            edit.next.isRecovered = false;
        }
    }

    private static void restartAs(MirrorEdit edit, Role role) {
        String mismatch =
                role == Role.SOURCE
                        ? edit.before.verification().mismatch()
                        : edit.before.mismatch();
        if (!mismatch.isEmpty()) {
            edit.forgetPoints(); // they must not be the base of a difference
            edit.inheritMismatch(mismatch);
        }
        edit.next.role = role;
        edit.next.verification = Mirror.Verification.NONE;
        edit.next.problems = Mirror.Problems.NONE;
    }

    private static void delete(MirrorEdit edit, Role from) {
        Mirror before = edit.before;
        edit.requireCurrent(before.role() == from);
        edit.cancelTransfer();
        edit.returnToNewestPoint();
        if (from == Role.DESTINATION && !before.isRecovered()) {
            Set<VolumeId> complete = new TreeSet<>(before.extras().waiting());
            before.newest().ifPresent(point -> complete.addAll(point.layers().keySet()));
            edit.dropIncompleteCopies(complete);
        }
        edit.retainVolumes(Set.of());
    }

    // ---- the worker's findings

    private static void observe(MirrorEdit edit, MirrorObservations observed) {
        requireTexts(edit, observed.snapshotError(), observed.peerWarning());
        edit.require(
                observed.namesOnPeer().values().stream().allMatch(Projects::isWellFormed),
                Reason.INVALID,
                "a name of the peer is not valid here; rename its volume");
        edit.next.extras.observed = observed;
    }

    private static void requireTexts(MirrorEdit edit, String... texts) {
        edit.requireRoom(
                Stream.of(texts).allMatch(text -> text.length() <= MirrorLimits.TEXT_MAX),
                Reason.INVALID,
                "a message has more than " + MirrorLimits.TEXT_MAX + " characters; shorten it");
    }
}
