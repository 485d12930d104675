package io.ashlar.metadata.hosts.views;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.state.ControlState;
import java.util.List;

/** The rejections of {@link StaleViews}. Each begins with the host, and ends with its remedy. */
public final class ViewRefusals {
    private static final String OVERRIDE = "repeat this with --assume-detached";
    private static final String LOG_OUT = "log it out with 'iscsiadm -m node --logout'";

    private ViewRefusals() {}

    /** The initiator that a rejection's message names. */
    public static String initiatorIn(String message) {
        return message.split(" ", 3)[1];
    }

    static Rejection ofLun(ViewerId id, Viewer viewer, int lun) {
        return new Rejection(
                Reason.STALE_VIEW,
                "host "
                        + id.initiator()
                        + " may still have the device of another volume at LUN "
                        + lun
                        + ", and would write through it; use another LUN, or "
                        + cleanUp(id, viewer)
                        + then(id, viewer, LOG_OUT));
    }

    static Rejection ofContents(ControlState state, VolumeId volume, List<ViewerId> viewers) {
        ViewerId id = viewers.getFirst();
        Viewer viewer = state.mappingBook().viewer(id);
        boolean isCutOff = viewer.views().get(volume) instanceof HostView view && view.isCutOff();
        long others = viewers.stream().map(ViewerId::initiator).distinct().count() - 1;
        String remedy =
                isCutOff || id.isProgram() || !viewer.isConnected()
                        ? cleanUp(id, viewer) + then(id, viewer, "wait 30 s")
                        : "unmount it there or stop its VM"
                                + then(
                                        id,
                                        viewer,
                                        id.usesLuns() ? LOG_OUT : "run 'nvme disconnect-all'");
        return new Rejection(
                Reason.STALE_VIEW,
                "host "
                        + id.initiator()
                        + (others == 0 ? "" : " and " + others + " more")
                        + " may still have queued writes or cached data of "
                        + state.nameOf(volume)
                        + ", which would damage its changed contents; "
                        + remedy);
    }

    /** What makes a host drop the view of a volume that it has lost. */
    public static String cleanUp(ViewerId id, Viewer viewer) {
        if (id.equals(AssumedViews.UNKNOWN_HOST)) {
            return "make sure that each host which used the volume before 'upgrade finalize' has unmounted it or was restarted";
        }
        if (id.isProgram()) {
            return viewer.isConnected()
                    ? "stop the VM or program that has it open"
                    : "make sure that the VM or program which lost its session has ended";
        }
        if (!viewer.isConnected()) {
            return "restart the host, which has lost its sessions without a logout";
        }
        return id.usesLuns()
                ? "on the host, run 'multipathd disablequeueing map NAME', unmount the volume, run 'multipath -f NAME', and"
                        + " 'echo 1 > /sys/block/sdX/device/delete' for each of its paths"
                : "on the host, unmount the volume, and restore the paths that 'nvme list-subsys' shows as connecting";
    }

    /**
     * @param evidence what shows the cluster that a connected host has cleaned up
     */
    private static String then(ViewerId id, Viewer viewer, String evidence) {
        if (!viewer.isConnected()) {
            return ", then " + OVERRIDE;
        }
        return id.isProgram()
                ? ", then repeat this, or " + OVERRIDE + " if it has ended"
                : ", then either " + evidence + " and repeat this, or " + OVERRIDE;
    }
}
