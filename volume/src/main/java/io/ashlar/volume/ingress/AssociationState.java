package io.ashlar.volume.ingress;

import io.ashlar.common.Shard;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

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

    /** Sends an event to the front end, unless the association is closing. */
    void deliver(AssociationEvent event) {
        if (!isClosing) {
            shard.execute(() -> listener.accept(event));
        }
    }
}
