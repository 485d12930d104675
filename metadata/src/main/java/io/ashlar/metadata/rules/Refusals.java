package io.ashlar.metadata.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;
import org.jspecify.annotations.Nullable;

/** Rejections that the rules of several features give. */
public final class Refusals {
    private Refusals() {}

    public static Result noVolume(Step step, VolumeId volume) {
        return step.rejected(
                Reason.NOT_FOUND,
                "there is no " + volume + "; it was deleted, or the id is mistyped");
    }

    public static Result staleEpoch(Step step, VolumeRecord volume, long expected) {
        return step.rejected(
                Reason.STALE,
                "volume "
                        + volume.name()
                        + " is at access epoch "
                        + volume.accessEpoch()
                        + " with owner "
                        + volume.owner()
                        + ", not at "
                        + expected
                        + "; reload the state and try again");
    }

    /** Why a volume cannot be changed otherwise now; null if it is not being imported. */
    public static @Nullable Result importInProgress(Step step, VolumeRecord volume) {
        boolean isRunning = step.state().imports().running().containsKey(volume.id());
        if (isRunning && step.state().mirrors().isStandby(volume.id())) {
            return step.rejected(
                    Reason.IN_USE,
                    "volume "
                            + volume.name()
                            + " is receiving a point of its mirror; try again when that is complete");
        }
        return isRunning
                ? step.rejected(
                        Reason.IN_USE,
                        "volume "
                                + volume.name()
                                + " is being imported; finish that with 'ashlar volume import"
                                + " --resume', or cancel it with --cancel")
                : null;
    }

    /** Why no new clone may depend on the volume; null if it is not being moved. */
    public static @Nullable Result moveInProgress(Step step, VolumeRecord volume) {
        return PoolMoves.of(step.state(), volume.id())
                .map(job ->
                        step.rejected(
                                Reason.IN_USE,
                                "volume "
                                        + volume.name()
                                        + " is being moved to another pool; let job "
                                        + job.id()
                                        + " end, or cancel it"))
                .orElse(null);
    }

    public static Result noPool(Step step, int pool) {
        return step.rejected(
                Reason.NOT_FOUND, "there is no pool " + pool + "; list the pools to find its id");
    }

    public static Result noSite(Step step, String site) {
        return step.rejected(
                Reason.NOT_FOUND,
                "no server is in site "
                        + Names.quoted(site)
                        + "; 'ashlar node list' shows the sites, and 'ashlar node set --site' assigns them");
    }
}
