package io.ashlar.metadata.hosts;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.model.SortedMaps;
import java.util.Collections;
import java.util.SortedSet;

/**
 * The device, queued writes and cached data that a host may have for a volume which it has used.
 *
 * @param sinceIndex the log index of the first use
 * @param cutOffIndex the log index at which the host lost its access; 0 while it has access
 * @param isWriter whether the host has written
 * @param quietNodes those that the host has stayed connected to since {@code cutOffIndex}, without
 *     addressing the volume
 */
public record HostView(
        Status status,
        long sinceIndex,
        long cutOffIndex,
        boolean isWriter,
        SortedSet<NodeId> quietNodes) {

    /** How the view relates to the volume's contents. */
    public enum Status {
        /** Nothing has changed them while the host had no access. */
        VALID,
        /** They have changed. A change that would give the host access is refused. */
        STALE,
        /** They have changed, and the host does not see the volume although it is mapped. */
        KEPT_OUT
    }

    public static HostView begun(long index, boolean isWriter) {
        return new HostView(Status.VALID, index, 0, isWriter, Collections.emptySortedSet());
    }

    public boolean isValid() {
        return status == Status.VALID;
    }

    public boolean isCutOff() {
        return cutOffIndex != 0;
    }

    public HostView with(Status other) {
        return new HostView(other, sinceIndex, cutOffIndex, isWriter, quietNodes);
    }

    public HostView cutOffAt(long index) {
        return isCutOff() ? this : new HostView(status, sinceIndex, index, isWriter, quietNodes);
    }

    public HostView withAccess() {
        return begun(sinceIndex, isWriter);
    }

    public HostView withQuietNode(NodeId node) {
        return new HostView(
                status,
                sinceIndex,
                cutOffIndex,
                isWriter,
                SortedMaps.withMember(quietNodes, node, true));
    }
}
