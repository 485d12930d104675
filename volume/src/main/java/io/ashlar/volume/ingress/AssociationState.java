package io.ashlar.volume.ingress;

import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.rules.Visibility;
import io.ashlar.volume.views.ReportedSession;
import io.ashlar.volume.views.ViewReporter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An association's state in one loop's ingress. */
final class AssociationState {
    final AssociationId id;
    final long number;
    final Consumer<AssociationEvent> listener;
    final Shard shard;
    final AssociationPort port;
    final Map<Long, PendingCommand> commands = new LinkedHashMap<>();
    final SortedMap<Long, ConnectionState> connections = new TreeMap<>();
    final List<Runnable> closeWaiters = new ArrayList<>();

    /**
     * The volumes that the host was found to see in the view at {@link #visibleIndex}. It may have
     * 1,000s of LUNs.
     */
    private final Set<VolumeId> visible = new HashSet<>();

    private long visibleIndex = -1;

    /** The uses that may pass while the host's record is {@link #usedBy}; true for writes. */
    private final Map<VolumeId, Boolean> used = new HashMap<>();

    private @Nullable Viewer usedBy;
    private long usedIndex = -1;
    boolean isClosing;
    boolean isClosed;

    AssociationState(
            AssociationId id,
            long number,
            Consumer<AssociationEvent> listener,
            Shard shard,
            AssociationPort port) {
        this.id = id;
        this.number = number;
        this.listener = listener;
        this.shard = shard;
        this.port = port;
    }

    boolean sees(ControlState view, VolumeRecord volume) {
        if (view.index() != visibleIndex) {
            visibleIndex = view.index();
            visible.clear();
        }
        return visible.contains(volume.id())
                || (Visibility.isVisible(view, id.host(), volume) && visible.add(volume.id()));
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged viewer is the same instance
    boolean hasUsed(ControlState view, VolumeId volume, boolean isWrite) {
        if (view.index() != usedIndex) {
            usedIndex = view.index();
            ReportedSession session = port.reported();
            Viewer viewer =
                    session == null || !ViewReporter.isActive(view)
                            ? null
                            : view.mappingBook().viewer(session.id().viewer());
            if (viewer != usedBy) {
                usedBy = viewer;
                used.clear();
            }
        }
        Boolean hasWritten = used.get(volume);
        return hasWritten != null && (hasWritten || !isWrite);
    }

    void onUsed(VolumeId volume, boolean isWrite) {
        used.merge(volume, isWrite, Boolean::logicalOr);
    }

    /** Sends an event to the front end, unless the association is closing. */
    void deliver(AssociationEvent event) {
        if (!isClosing) {
            shard.execute(() -> listener.accept(event));
        }
    }
}
