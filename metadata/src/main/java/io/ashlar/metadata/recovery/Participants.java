package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.Set;

/**
 * The nodes that have stopped for a recovery. A call fails if a node has run since it gave its
 * inventory.
 */
public interface Participants {
    /** The first is of the node that will be the only voter. */
    List<Inventory> inventories();

    /** Has every node open those of the devices that are its own, and no others. */
    List<Survey> survey(Set<DeviceId> devices);

    /** Hands the state to the first node. If that fails, no node is changed yet. */
    default void prepare(ControlState state) {}

    /** Has a node stamp those of the devices that are its own, and wait for that generation. */
    void stamp(NodeId node, long generation, Set<DeviceId> devices);

    /** Has the first node stamp its devices, and start a Raft log with this state. */
    void begin(ControlState state, Set<DeviceId> devices);
}
