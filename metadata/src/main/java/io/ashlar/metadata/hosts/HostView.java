package io.ashlar.metadata.hosts;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.model.SortedMaps;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.SortedSet;

/**
 * The device, queued writes and cached data that a host may have for a volume which it has used.
 *
 * @param sinceIndex the log index of the first use
 * @param cutOffIndex the log index at which the host lost its access; 0 while it has access
 * @param isWriter whether the host has written
 * @param nodes those through which the host has used the volume
 * @param quietNodes those that the host has stayed connected to since {@code cutOffIndex}, without
 *     addressing the volume
 * @param isReported whether a driver has said that the host removes its device
 */
@RecordBuilder
public record HostView(
        Status status,
        long sinceIndex,
        long cutOffIndex,
        boolean isWriter,
        SortedSet<NodeId> nodes,
        SortedSet<NodeId> quietNodes,
        boolean isReported)
        implements HostViewBuilder.With {

    /** How the view relates to the volume's contents. */
    public enum Status {
        /** Nothing has changed them while the host had no access. */
        VALID,
        /** They have changed. A change that would give the host access is refused. */
        STALE,
        /** They have changed, and the host does not see the volume although it is mapped. */
        KEPT_OUT,
        /** They have changed under a read-only mapping. The view is stale once that ends. */
        OUTDATED
    }

    public static HostView begun(long index, boolean isWriter) {
        SortedSet<NodeId> none = Collections.emptySortedSet();
        return new HostView(Status.VALID, index, 0, isWriter, none, none, false);
    }

    /** Whether the host may go on using the volume. */
    public boolean isValid() {
        return status == Status.VALID || status == Status.OUTDATED;
    }

    public boolean isCutOff() {
        return cutOffIndex != 0;
    }

    public HostView cutOffAt(long index) {
        return isCutOff() ? this : withCutOffIndex(index);
    }

    public HostView withAccess() {
        return withCutOffIndex(0)
                .withQuietNodes(Collections.emptySortedSet())
                .withIsReported(false);
    }

    public HostView usedThrough(NodeId node, boolean isWrite) {
        return withIsWriter(isWriter || isWrite)
                .withNodes(SortedMaps.withMember(nodes, node, true));
    }

    public HostView withQuietNode(NodeId node) {
        return withQuietNodes(SortedMaps.withMember(quietNodes, node, true));
    }
}
