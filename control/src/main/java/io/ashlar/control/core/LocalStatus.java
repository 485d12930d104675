package io.ashlar.control.core;

import io.ashlar.api.Schemas;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.transport.LinkStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What only this node can tell about itself and its links. Thread-safe. */
public interface LocalStatus {
    /** Whether it serves hosts. */
    boolean isReady();

    /** Whether it is ready, and does not refuse logins because it is isolated. */
    default boolean acceptsHosts() {
        return isReady();
    }

    /** Present while it runs only Raft and the API, because the format version is too old. */
    default Optional<Schemas.Condition> upgradeWait() {
        return Optional.empty();
    }

    /** The state from its disks, which it shows while it has loaded none from Raft. */
    default ControlState storedState() {
        return ControlState.initial();
    }

    /** Names of its components that make no progress; normally empty. */
    List<String> stalled();

    /** Name of the iSCSI target, the same on every node. */
    String targetName();

    /** NQN of the NVMe subsystem, the same on every node. */
    String subsystemNqn();

    /** Whether the process has answered a heartbeat that was sent within the given time. */
    boolean hasHeartbeat(ProcessId process, Duration within);

    /** The broken links known to this node. */
    Links links();

    /** The transport of each outgoing data link. */
    List<LinkStatus> dataLinks();

    /** Scrub status of the groups of which this node is primary. */
    List<ScrubStatus> scrubs();

    /** What this node has yet to copy to learners, if anything. */
    Optional<Schemas.Copying> copying();

    /** Health conditions that only this node can see. */
    List<Schemas.Condition> conditions();
}
