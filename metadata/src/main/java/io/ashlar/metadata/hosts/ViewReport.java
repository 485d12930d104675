package io.ashlar.metadata.hosts;

import io.ashlar.common.VolumeId;

/** What a node reports about its hosts' sessions; see {@link HostCommand.ReportViews}. */
public final class ViewReport {
    private ViewReport() {}

    /** A session on the reporting node; see {@link Viewer.Session}. */
    public record SessionId(ViewerId viewer, String isid) {}

    /**
     * The first command of a kind that a session has sent to a volume.
     *
     * @param lun -1 for NVMe
     */
    public record Use(SessionId session, VolumeId volume, int lun, Access access) {}

    /** The kinds of {@link Use}. */
    public enum Access {
        /** The host has a device at the LUN, and none of the contents yet. */
        CAPACITY,
        READ,
        WRITE;

        public static Access of(boolean isWrite) {
            return isWrite ? WRITE : READ;
        }
    }

    /** A session has begun or ended. */
    public record Change(SessionId session, Event event) {}

    /** The kinds of {@link Change}. */
    public enum Event {
        OPENED,
        LOST,
        LOGGED_OUT
    }

    /**
     * A host has stayed connected without addressing a volume that it has lost.
     *
     * @param cutOffIndex that of its view during the observation
     */
    public record Quiet(ViewerId viewer, VolumeId volume, long cutOffIndex) {}
}
