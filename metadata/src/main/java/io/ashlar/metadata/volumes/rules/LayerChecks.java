package io.ashlar.metadata.volumes.rules;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTotals.Sum;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks of the changes that a volume's snapshots and clones allow. */
public final class LayerChecks {
    /** Maximum names listed in a message. */
    private static final int NAMED_MAX = 3;

    /** Named first, because any other remedy must be repeated for each clone and its snapshots. */
    private static final String DEFER =
            "; delete it with --defer, which keeps all its clones usable, or ";

    private LayerChecks() {}

    public static SnapshotRecord snapshot(VolumeRecord volume, long layer) {
        SnapshotRecord snapshot = volume.layers().snapshots().get(layer);
        if (snapshot == null) {
            throw Rejection.notFound(
                    "volume "
                            + volume.name()
                            + " has no such snapshot; it was deleted, or the name is mistyped");
        }
        return snapshot;
    }

    public static void checkSnapshotName(String name) {
        if (!Names.isName(name)) {
            throw Rejection.invalid("snapshot " + Names.quoted(name) + ": " + Names.NAME_RULE);
        }
    }

    /**
     * Checks that the volume can have one more snapshot of that name.
     *
     * @param more snapshots that the cluster gets by the command
     */
    public static void checkNewSnapshot(Step step, VolumeRecord volume, String name, int more) {
        if (volume.layers().snapshotNamed(name).isPresent()) {
            throw Rejection.exists(
                    "volume "
                            + volume.name()
                            + " has a snapshot "
                            + name
                            + " already; choose another name");
        }
        if (volume.layers().snapshots().size() >= Limits.SNAPSHOTS_PER_VOLUME_MAX) {
            throw Rejection.invalid(
                    "volume "
                            + volume.name()
                            + " has "
                            + Limits.SNAPSHOTS_PER_VOLUME_MAX
                            + " snapshots already; delete some");
        }
        long all = step.state().volumeTable().total(Sum.SNAPSHOTS);
        if (all + more > Limits.SNAPSHOTS_MAX) {
            throw Rejection.invalid(
                    "the cluster has "
                            + all
                            + " snapshots already, and may have "
                            + Limits.SNAPSHOTS_MAX
                            + "; delete some");
        }
    }

    /** Checks that a volume can be deleted with its data. */
    public static void checkDeletable(Step step, VolumeRecord volume) {
        int snapshots = volume.layers().snapshots().size();
        if (snapshots > 0 && !volume.isInTrash()) {
            throw Rejection.inUse(
                    "volume "
                            + volume.name()
                            + " has "
                            + snapshots
                            + " snapshots; delete it with --defer, which keeps its snapshots and clones usable, or delete them first");
        }
        checkRemovable(step, volume);
    }

    public static void checkDepth(Step step, String name, List<LayerSpan> below) {
        if (below.size() > Limits.SPANS_MAX) {
            throw Rejection.invalid(
                    "volume "
                            + name
                            + " would depend on a chain of "
                            + below.size()
                            + " others; delete snapshots that rollbacks have kept, or"
                            + " flatten the source, and try again in a minute");
        }
    }

    /** Rejects the removal of a volume that has clones or protected snapshots. */
    public static void checkRemovable(Step step, VolumeRecord volume) {
        List<String> kept = volume.layers().protectedSnapshots();
        if (!kept.isEmpty()) {
            int more = kept.size() - NAMED_MAX;
            throw Rejection.inUse(
                    "volume "
                            + volume.name()
                            + " has protected snapshots: "
                            + String.join(", ", kept.subList(0, Math.min(kept.size(), NAMED_MAX)))
                            + (more > 0 ? " and " + more + " more" : "")
                            + (volume.isTrashed()
                                    ? "; restore it, and unprotect them first"
                                    : "; unprotect them first")
                            + " with 'ashlar snapshot unprotect'");
        }
        VolumeRecord clone = cloneOf(step.state(), volume.id(), 0);
        if (clone != null) {
            throw Rejection.inUse(
                    "volume "
                            + volume.name()
                            + " has a dependent clone, volume "
                            + clone.name()
                            + remedy(clone, volume.id(), 0));
        }
    }

    public static @Nullable VolumeRecord cloneOf(ControlState state, VolumeId volume, long layer) {
        List<VolumeRecord> clones = state.clonesOf(volume, layer);
        return clones.isEmpty() ? null : clones.getFirst();
    }

    /**
     * The remedy for a dependent clone.
     *
     * @param layer as in {@link ControlState#clonesOf}
     */
    public static String remedy(VolumeRecord clone, VolumeId volume, long layer) {
        if (clone.name().indexOf(MappingBook.VIEW_SEPARATOR) >= 0) {
            return ", through which it is mapped" + viewRemedy(clone);
        }
        if (clone.isDeleted()) {
            return ", which is deleted but still has snapshots or clones"
                    + DEFER
                    + "delete those first";
        }
        if (clone.isTrashed()) {
            return ", which is in the trash; purge it first, or use --defer, which keeps all clones";
        }
        if (!ControlState.dependsOn(clone.layers().below(), volume, layer)) {
            // The clone was flattened, but has snapshots from before that.
            return clone.layers().snapshots().values().stream()
                    .filter(snapshot -> ControlState.dependsOn(snapshot.below(), volume, layer))
                    .findFirst()
                    .map(snapshot ->
                            "'s snapshot "
                                    + snapshot.name()
                                    + DEFER
                                    + "delete that snapshot first with 'ashlar snapshot delete "
                                    + clone.name()
                                    + "@"
                                    + snapshot.name()
                                    + "'")
                    .orElse(DEFER + "delete that one first");
        }
        return DEFER + "delete that one and all other clones first";
    }

    /** The end of a refusal to delete a view's snapshot or volume. */
    public static String viewRemedy(VolumeRecord view) {
        return "; unmap it first, or unmap it everywhere with 'ashlar volume delete "
                + view.name()
                + " --now'";
    }
}
