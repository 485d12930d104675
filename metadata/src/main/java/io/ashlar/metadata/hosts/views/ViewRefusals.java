package io.ashlar.metadata.hosts.views;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.state.ControlState;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;

/** The rejections of {@link StaleViews}. Each begins with the host, and ends with its remedy. */
public final class ViewRefusals {
    private static final String OVERRIDE = "repeat this with --assume-detached";
    private static final String LOG_OUT =
            "unmount all its volumes, log it out with 'iscsiadm -m node -T TARGET --logout'";

    private ViewRefusals() {}

    /** The initiator that a rejection's message names. */
    public static String initiatorIn(String message) {
        return message.split(" ", 3)[1];
    }

    /** The flag overrides all of them, so the message is about one that is connected, if any. */
    private static ViewerId mostUrgent(MappingBook book, Collection<ViewerId> viewers) {
        return viewers.stream()
                .filter(id -> book.viewer(id).isConnected())
                .findFirst()
                .orElse(viewers.iterator().next());
    }

    private static String hosts(ViewerId first, Collection<ViewerId> viewers) {
        long others = viewers.stream().map(ViewerId::initiator).distinct().count() - 1;
        return "host " + first.initiator() + (others == 0 ? "" : " and " + others + " more");
    }

    static Rejection ofLuns(MappingBook book, SortedMap<ViewerId, Integer> luns) {
        ViewerId id = mostUrgent(book, luns.keySet());
        Viewer viewer = book.viewer(id);
        int lun = Objects.requireNonNull(luns.get(id));
        long sinceIndex = Objects.requireNonNull(viewer.luns().get(lun)).sinceIndex();
        return new Rejection(
                Reason.STALE_VIEW,
                hosts(id, luns.keySet())
                        + " may still have the device of another volume at LUN "
                        + lun
                        + ", and would write through it; use another LUN, or "
                        + cleanUp(id, viewer)
                        + thenLogOut(id, viewer, sinceIndex));
    }

    static Rejection ofContents(ControlState state, VolumeId volume, List<ViewerId> viewers) {
        ViewerId id = mostUrgent(state.mappingBook(), viewers);
        Viewer viewer = state.mappingBook().viewer(id);
        HostView view = Objects.requireNonNull(viewer.views().get(volume));
        String remedy;
        if (view.isCutOff() && !id.isProgram()) {
            remedy =
                    cleanUp(id, viewer)
                            + then(
                                    id,
                                    viewer,
                                    id.usesLuns()
                                            ? "wait 30 s if it runs multipathd"
                                            : "wait 30 s");
        } else {
            remedy =
                    (id.isProgram() || !viewer.isConnected()
                                    ? cleanUp(id, viewer)
                                    : "unmount it there or stop its VM")
                            + thenLogOut(id, viewer, view.sinceIndex());
        }
        return new Rejection(
                Reason.STALE_VIEW,
                hosts(id, viewers)
                        + " may still have queued writes or cached data of "
                        + state.nameOf(volume)
                        + ", which would not match its changed contents; "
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
                : "on the host, unmount the volume, and restore the paths that 'nvme list-subsys' shows as connecting, or run 'nvme disconnect-all' if their node is gone";
    }

    private static String thenLogOut(ViewerId id, Viewer viewer, long sinceIndex) {
        return viewer.outlastsLogout(sinceIndex)
                ? ", then " + OVERRIDE
                : then(id, viewer, id.usesLuns() ? LOG_OUT : "run 'nvme disconnect-all'");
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
