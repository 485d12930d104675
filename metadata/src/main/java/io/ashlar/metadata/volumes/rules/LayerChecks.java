package io.ashlar.metadata.volumes.rules;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTotals.Sum;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks of the changes that a volume's snapshots and clones allow. */
public final class LayerChecks {
    /** Maximum names listed in a message. */
    private static final int NAMED_MAX = 3;

    private LayerChecks() {}

    public static Result noSnapshot(Step step, VolumeRecord volume) {
        return step.rejected(
                Reason.NOT_FOUND,
                "volume "
                        + volume.name()
                        + " has no such snapshot; it was deleted, or the name is mistyped");
    }

    /**
     * Why the volume cannot have one more snapshot of that name; null if it can.
     *
     * @param more snapshots that the cluster gets by the command
     */
    public static @Nullable Result newSnapshotRefusal(
            Step step, VolumeRecord volume, String name, int more) {
        if (volume.layers().snapshotNamed(name).isPresent()) {
            return step.rejected(
                    Reason.EXISTS,
                    "volume "
                            + volume.name()
                            + " has a snapshot "
                            + name
                            + " already; choose another name");
        }
        if (volume.layers().snapshots().size() >= Limits.SNAPSHOTS_PER_VOLUME_MAX) {
            return step.rejected(
                    Reason.INVALID,
                    "volume "
                            + volume.name()
                            + " has "
                            + Limits.SNAPSHOTS_PER_VOLUME_MAX
                            + " snapshots already; delete some");
        }
        long all = step.state().volumeTable().total(Sum.SNAPSHOTS);
        return all + more <= Limits.SNAPSHOTS_MAX
                ? null
                : step.rejected(
                        Reason.INVALID,
                        "the cluster has "
                                + all
                                + " snapshots already, and may have "
                                + Limits.SNAPSHOTS_MAX
                                + "; delete some");
    }

    /** Why a volume cannot be deleted with its data; null if it can. */
    public static @Nullable Result stillNeeded(Step step, VolumeRecord volume) {
        int snapshots = volume.layers().snapshots().size();
        if (snapshots > 0 && !volume.isInTrash()) {
            return step.rejected(
                    Reason.IN_USE,
                    "volume "
                            + volume.name()
                            + " has "
                            + snapshots
                            + " snapshots; delete them first");
        }
        return shown(step, volume);
    }

    public static @Nullable Result tooDeep(Step step, String name, List<LayerSpan> below) {
        return below.size() <= Limits.SPANS_MAX
                ? null
                : step.rejected(
                        Reason.INVALID,
                        "volume "
                                + name
                                + " would depend on a chain of "
                                + below.size()
                                + (step.state().versions().active() < 2
                                        ? " others; copy the data instead"
                                        : " others; delete snapshots that rollbacks have kept, or"
                                                + " flatten the source, and try again in a minute"));
    }

    /** Why a volume cannot be removed: it has clones or protected snapshots; otherwise null. */
    public static @Nullable Result shown(Step step, VolumeRecord volume) {
        List<String> kept = volume.layers().protectedSnapshots();
        if (!kept.isEmpty()) {
            int more = kept.size() - NAMED_MAX;
            return step.rejected(
                    Reason.IN_USE,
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
        return clone == null
                ? null
                : step.rejected(
                        Reason.IN_USE,
                        "volume "
                                + volume.name()
                                + " has a dependent clone, volume "
                                + clone.name()
                                + remedy(clone, volume.id(), 0));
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
            return ", which is deleted but still has snapshots or clones; delete those first";
        }
        if (clone.isTrashed()) {
            return ", which is in the trash; purge it first";
        }
        if (!ControlState.dependsOn(clone.layers().below(), volume, layer)) {
            // The clone was flattened, but has snapshots from before that.
            return clone.layers().snapshots().values().stream()
                    .filter(snapshot -> ControlState.dependsOn(snapshot.below(), volume, layer))
                    .findFirst()
                    .map(snapshot ->
                            "'s snapshot "
                                    + snapshot.name()
                                    + "; delete that first with 'ashlar snapshot delete "
                                    + clone.name()
                                    + "@"
                                    + snapshot.name()
                                    + "'")
                    .orElse("; delete that one first");
        }
        return "; delete that one first, or flatten it with 'ashlar volume flatten "
                + clone.name()
                + "'";
    }

    /** The end of a refusal to delete a view's snapshot or volume. */
    public static String viewRemedy(VolumeRecord view) {
        return "; unmap it first, or unmap it everywhere with 'ashlar volume delete "
                + view.name()
                + " --now'";
    }
}
