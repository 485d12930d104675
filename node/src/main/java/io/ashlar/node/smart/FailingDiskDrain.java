package io.ashlar.node.smart;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.cluster.ClusterCommand;
import java.util.function.Predicate;

/**
 * Starts the drain of a device of this node. It is refused for the node's last device, and without
 * a Raft leader.
 */
public record FailingDiskDrain(NodeId node, ControlAccess control) implements Predicate<DeviceId> {
    @Override
    public boolean test(DeviceId device) {
        var command = new ClusterCommand.DrainDevice(node, device, true);
        try {
            control.check(
                    command); // so that a refusal is not appended to the Raft log again and again
            control.submitPlain(command);
            return true;
        } catch (ControlException _) {
            return false;
        }
    }
}
