package io.ashlar.metadata.rules;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;

/** Rejections that the rules of several features give. */
public final class Refusals {
    private Refusals() {}

    public static Rejection noVolume(VolumeId volume) {
        return Rejection.notFound(
                "there is no " + volume + "; it was deleted, or the id is mistyped");
    }

    public static VolumeRecord requireEpoch(VolumeRecord volume, long expected) {
        if (volume.accessEpoch() != expected) {
            throw Rejection.stale(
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
        return volume;
    }

    /** A volume cannot be changed otherwise during an import. */
    public static void requireNoImport(Step step, VolumeRecord volume) {
        boolean isRunning = step.state().imports().running().containsKey(volume.id());
        if (isRunning && step.state().mirrors().isStandby(volume.id())) {
            throw Rejection.inUse(
                    "volume "
                            + volume.name()
                            + " is receiving a point of its mirror; try again when that is complete");
        }
        if (isRunning) {
            throw Rejection.inUse(
                    "volume "
                            + volume.name()
                            + " is being imported; finish that with 'ashlar volume import"
                            + " --resume', or cancel it with --cancel");
        }
    }

    /** No new clone may depend on a volume that is being moved. */
    public static void requireNoMove(Step step, VolumeRecord volume) {
        if (PoolMoves.of(step.state(), volume.id()).orElse(null) instanceof JobRecord job) {
            throw Rejection.inUse(
                    "volume "
                            + volume.name()
                            + " is being moved to another pool; let job "
                            + job.id()
                            + " end, or cancel it");
        }
    }

    public static Rejection noNode(NodeId node) {
        return Rejection.notFound(
                "there is no " + node + "; list the nodes and correct the id, or start it first");
    }

    public static Rejection noHost(String host) {
        return Rejection.notFound("host " + Names.quoted(host) + " is not known; create it first");
    }

    public static Rejection noPool(int pool) {
        return Rejection.notFound("there is no pool " + pool + "; list the pools to find its id");
    }

    public static Rejection noSite(String site) {
        return Rejection.notFound(
                "no server is in site "
                        + Names.quoted(site)
                        + "; 'ashlar node list' shows the sites, and 'ashlar node set --site' assigns them");
    }
}
