package io.ashlar.metadata.hosts.views;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.HostView.Status;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostAccess;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The rule that no change exposes other contents to a view that a host may still have
 * (docs/dev/protocol.md, "Stale views"). It compares the states before and after a command, so it
 * holds for all commands. It is idempotent, as nested commands require.
 */
public final class StaleViews {
    private final ControlState before;
    private final ControlState after;
    private final long index;
    private final ViewPolicy policy;
    private final SortedMap<ViewerId, Integer> reusedLuns = new TreeMap<>();
    private MappingBook book;

    private StaleViews(Step step, ControlState after, ViewPolicy policy) {
        this.before = step.state();
        this.after = after;
        this.index = step.index();
        this.policy = policy;
        this.book = after.mappingBook();
    }

    /** Returns the state after a command with its views updated, or rejects the command. */
    public static ControlState enforced(Step step, Command command, ControlState after) {
        if (after.mappingBook().viewers().isEmpty()) {
            return after;
        }
        // A failover is never refused.
        var rule =
                new StaleViews(
                        step,
                        after,
                        command instanceof MirrorCommand ? ViewPolicy.KEEP_OUT : step.viewPolicy());
        var change = new StateChange(step.state(), after);
        SortedSet<VolumeId> volumes = new TreeSet<>(change.remapped());
        volumes.addAll(rule.withOtherAvailability());
        rule.assumeViewsOfFenced();
        for (String initiator : rule.withOtherIdentity()) {
            rule.book.viewersOf(initiator).values().forEach(each -> volumes.addAll(each.volumes()));
            rule.checkLuns(initiator);
        }
        change.remappedHosts().forEach(rule::checkLuns);
        change.presentVolumes().forEach(rule::checkAnyHostLun);
        if (!rule.reusedLuns.isEmpty()) {
            throw ViewRefusals.ofLuns(rule.book, rule.reusedLuns);
        }
        volumes.forEach(volume -> rule.update(volume, isRollback(command, volume)));
        if (rule.policy == ViewPolicy.ASSUME_DETACHED) {
            StateChange.deletedHosts(step.state(), after).forEach(rule::forget);
        }
        return rule.result();
    }

    /**
     * Drops all that a deleted host may have. One that is connected may still use any-host volumes.
     */
    private void forget(String host) {
        book.viewers()
                .forEach((id, viewer) -> {
                    if (before.knownName(id.initiator()).equals(host) && !viewer.isConnected()) {
                        book = book.withViewer(id, Viewer.NONE);
                    }
                });
    }

    /**
     * Repeats an unmap with the flag: drops what some hosts may have of a volume that is not mapped
     * to them.
     *
     * @return empty without the flag, or if they have nothing
     */
    public static Optional<Result> released(Step step, Predicate<String> isMeant, VolumeId volume) {
        ControlState state = step.state();
        MappingBook book = state.mappingBook();
        for (ViewerId id : book.viewersOf(volume)) {
            if (step.viewPolicy() == ViewPolicy.ASSUME_DETACHED
                    && isMeant.test(state.knownName(id.initiator()))
                    && !HostAccess.isMapped(state, id.initiator(), volume)) {
                book = book.withViewer(id, book.viewer(id).without(volume));
            }
        }
        return book.equals(state.mappingBook())
                ? Optional.empty()
                : Optional.of(step.applied(state.withMappingBook(book)));
    }

    /** Decides again, under the step's policy, on the initiators that a mapping keeps out. */
    public static ControlState withKeptOutReviewed(
            Step step, ControlState after, VolumeId volume, Predicate<String> isMeant) {
        var rule = new StaleViews(step, after, step.viewPolicy());
        rule.expose(
                volume,
                rule.withView(volume).stream()
                        .filter(id -> !rule.view(id, volume).isValid())
                        .filter(id ->
                                rule.policy == ViewPolicy.ASSUME_DETACHED
                                        || HostAccess.isOffered(after, id.initiator(), volume))
                        .filter(id -> isMeant.test(after.knownName(id.initiator())))
                        .toList());
        return rule.result();
    }

    /** Returns the state after a host has begun to use a volume, or to write to it. */
    static ControlState afterUse(Step step, ControlState after, VolumeId volume) {
        var rule = new StaleViews(step, after, ViewPolicy.REFUSE);
        rule.noteWriters(volume);
        return rule.result();
    }

    private ControlState result() {
        return after.withMappingBook(book);
    }

    private static boolean isRollback(Command command, VolumeId volume) {
        return switch (command) {
            case SnapshotCommand.RollBack c -> c.volume().equals(volume);
            case SnapshotCommand.Revert c -> c.volume().equals(volume);
            default -> false;
        };
    }

    /** Includes the volumes that have gone offline, or have come online. */
    private SortedSet<VolumeId> withOtherAvailability() {
        SortedSet<VolumeId> volumes =
                SortedMaps.changedKeys(before.mirrors().byVolume(), after.mirrors().byVolume());
        volumes.addAll(SortedMaps.changedKeys(before.recovery().held(), after.recovery().held()));
        return volumes;
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
    private void assumeViewsOfFenced() {
        SortedSet<String> former = before.mappingBook().fencedHosts();
        if (former != book.fencedHosts()) {
            for (String host : book.fencedHosts()) {
                if (!former.contains(host)) {
                    book = AssumedViews.withUnknownViews(book, host, HostView.begun(index, false));
                }
            }
        }
    }

    /** The initiators that were fenced or unfenced, or belong to another host now. */
    @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
    private SortedSet<String> withOtherIdentity() {
        SortedSet<String> initiators = SortedMaps.changedKeys(before.nqns(), after.nqns());
        if (before.mappingBook().fencedHosts() != book.fencedHosts()) {
            book.viewers().keySet().stream()
                    .map(ViewerId::initiator)
                    .filter(name ->
                            HostAccess.isFenced(before, name) != HostAccess.isFenced(after, name))
                    .forEach(initiators::add);
        }
        return initiators;
    }

    // ---- LUNs

    private void checkLuns(String initiator) {
        book.viewersOf(initiator)
                .forEach((id, viewer) -> viewer.luns().keySet().forEach(lun -> checkLun(id, lun)));
    }

    private void checkAnyHostLun(VolumeRecord volume) {
        VolumeRecord former = before.volumes().get(volume.id());
        if (volume.anyHostLun() >= 0
                && (former == null || former.anyHostLun() != volume.anyHostLun())) {
            book.viewers().keySet().forEach(id -> checkLun(id, volume.anyHostLun()));
        }
    }

    private void checkLun(ViewerId id, int lun) {
        Viewer.Device device = book.viewer(id).luns().get(lun);
        VolumeId mapped = device == null ? null : HostAccess.volumeAt(after, id.initiator(), lun);
        if (device == null
                || mapped == null
                || mapped.equals(device.volume())
                || mapped.equals(HostAccess.volumeAt(before, id.initiator(), lun))) {
            return;
        }
        if (policy == ViewPolicy.ASSUME_DETACHED) {
            book = book.withViewer(id, book.viewer(id).withoutLun(lun));
        } else {
            reusedLuns.putIfAbsent(id, lun);
        }
    }

    // ---- contents

    private void update(VolumeId volume, boolean isRolledBack) {
        List<ViewerId> exposed = new ArrayList<>();
        for (ViewerId id : book.viewersOf(volume)) {
            Viewer viewer = book.viewer(id);
            HostView view = viewer.views().get(volume);
            boolean wasOffered = HostAccess.isOffered(before, id.initiator(), volume);
            boolean isOffered = HostAccess.isOffered(after, id.initiator(), volume);
            if (policy == ViewPolicy.ASSUME_DETACHED
                    && ((wasOffered && !isOffered) || isTaken(id, volume))) {
                viewer = viewer.without(volume);
            } else if (view == null || (isGone(volume) && !view.isReported())) {
                viewer = viewer.withoutView(volume);
            } else {
                boolean isStale =
                        !view.isValid()
                                || (isUndecided(id, volume, view)
                                        && (isRolledBack
                                                || isShrunk(volume)
                                                || isReplaced(volume)
                                                || losesFence(id)));
                if (!isOffered) {
                    view = cutOff(view, isStale);
                } else if (!isStale) {
                    view = view.withAccess();
                } else if (view.isValid() || !wasOffered) {
                    exposed.add(id);
                }
                if (!view.equals(viewer.views().get(volume))) {
                    viewer = viewer.withView(volume, view);
                }
            }
            book = book.withViewer(id, viewer);
        }
        // An enclosing command must not decide again on what its part has kept out.
        exposed.removeIf(id -> view(id, volume).status() == Status.KEPT_OUT);
        expose(volume, exposed);
        noteWriters(volume);
    }

    /** A report concerns the device of the mapping that ends, not one that kept the host out. */
    private HostView cutOff(HostView view, boolean isStale) {
        return view.withIsReported(
                        view.isReported() || (policy == ViewPolicy.DETACHED && !view.isCutOff()))
                .cutOffAt(index)
                .withStatus(
                        isStale || view.status() == Status.OUTDATED ? Status.STALE : Status.VALID);
    }

    /** False in an enclosing command, once its part has changed the view. */
    @SuppressWarnings("ReferenceEquality") // an unchanged view is the same instance
    private boolean isUndecided(ViewerId id, VolumeId volume, HostView view) {
        return view == before.mappingBook().viewer(id).views().get(volume);
    }

    /** Whether the command removes the initiator's mapping, or deletes the volume. */
    private boolean isTaken(ViewerId id, VolumeId volume) {
        return (HostAccess.isMapped(before, id.initiator(), volume)
                        && !HostAccess.isMapped(after, id.initiator(), volume))
                || (isLive(before, volume) && !isLive(after, volume));
    }

    private static boolean isLive(ControlState state, VolumeId volume) {
        return state.volumes().get(volume) instanceof VolumeRecord record && !record.isTrashed();
    }

    private boolean isShrunk(VolumeId volume) {
        return before.volumes().get(volume) instanceof VolumeRecord former
                && after.volumes().get(volume) instanceof VolumeRecord now
                && now.bytes() < former.bytes();
    }

    private boolean isGone(VolumeId volume) {
        VolumeRecord record = after.volumes().get(volume);
        return record == null || record.isDeleted();
    }

    /** Whether an import, a mirror or a recovery gives the volume other contents. */
    private boolean isReplaced(VolumeId volume) {
        Mirror mirror = after.mirrors().byVolume().get(volume);
        return (mirror != null && !mirror.role().sends())
                || before.recovery().holds(volume)
                || (after.imports().running().containsKey(volume)
                        && !before.imports().running().containsKey(volume));
    }

    /** A host that is deleted while it is fenced must not come back, whatever is written later. */
    private boolean losesFence(ViewerId id) {
        return HostAccess.isFenced(before, id.initiator())
                && !after.hosts().containsKey(after.knownName(id.initiator()));
    }

    /** Applies the policy to stale views whose hosts would have access. */
    private void expose(VolumeId volume, List<ViewerId> viewers) {
        if (!viewers.isEmpty() && (policy == ViewPolicy.REFUSE || policy == ViewPolicy.DETACHED)) {
            throw ViewRefusals.ofContents(result(), volume, viewers);
        }
        for (ViewerId id : viewers) {
            Viewer viewer = book.viewer(id);
            HostView view = view(id, volume);
            if (policy == ViewPolicy.KEEP_OUT && !id.equals(AssumedViews.UNKNOWN_HOST)) {
                viewer = viewer.withView(volume, view.cutOffAt(index).withStatus(Status.KEPT_OUT));
            } else if (viewer.isConnected()
                    && HostAccess.isOffered(after, id.initiator(), volume)) {
                viewer =
                        viewer.withView(
                                volume,
                                HostView.begun(index, view.isWriter()).withNodes(view.nodes()));
            } else {
                viewer = viewer.without(volume);
            }
            book = book.withViewer(id, viewer);
        }
    }

    /** While a writer may write, the views of those that may not are out of date. */
    private void noteWriters(VolumeId volume) {
        List<ViewerId> viewers = withView(volume);
        if (viewers.stream().noneMatch(id -> view(id, volume).isWriter() && mayWrite(id, volume))) {
            return;
        }
        for (ViewerId id : viewers) {
            HostView view = view(id, volume);
            if (view.status() == Status.VALID && !mayWrite(id, volume)) {
                view = view.withStatus(view.isCutOff() ? Status.STALE : Status.OUTDATED);
                book = book.withViewer(id, book.viewer(id).withView(volume, view));
            }
        }
    }

    private boolean mayWrite(ViewerId id, VolumeId volume) {
        return !view(id, volume).isCutOff()
                && !HostAccess.isReadOnly(after, id.initiator(), volume);
    }

    private List<ViewerId> withView(VolumeId volume) {
        return book.viewersOf(volume).stream()
                .filter(id -> book.viewer(id).views().containsKey(volume))
                .toList();
    }

    private HostView view(ViewerId id, VolumeId volume) {
        return Objects.requireNonNull(book.viewer(id).views().get(volume));
    }
}
