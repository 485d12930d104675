package io.ashlar.simulation.faults;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimNetwork;
import java.util.List;
import java.util.Optional;

/** The fault injector's interface to the cluster. */
public interface FaultTarget {
    List<NodeId> nodes();

    List<VolumeId> volumes();

    /** The network ids of the hosts; empty if simulated owners generate the load. */
    List<NodeId> hosts();

    SimNetwork network();

    SimControlLog log();

    Replanner planner();

    boolean isUp(NodeId node);

    /** Applies a command at once. */
    Outcome submit(Command command);

    /** The node that owns a volume in the newest state. */
    NodeId owner(VolumeId volume);

    /** The primaries in the newest configurations. */
    List<NodeId> primaries();

    /** Nodes that are up, own no volume and hold no group. */
    List<NodeId> bystanders();

    /** A node that is the source of a catch-up, if there is one. */
    Optional<NodeId> teacher();

    /** Kills the process; the page cache survives. */
    void kill(NodeId node);

    /** The host loses power, and with it what was not on stable storage. */
    void cutPower(NodeId node);

    /** A new process of the node starts. */
    void restart(NodeId node);

    void pause(NodeId node);

    /** The process stops in the middle of its next step. */
    void pauseInStep(NodeId node);

    void resume(NodeId node);

    void freezeView(NodeId node, long nanos);

    /** Makes the node take over a volume. */
    void moveOwner(VolumeId volume, NodeId to);

    /** Asks the volume's owner to hand it over. */
    void planMove(VolumeId volume, NodeId to);

    /** Restarts a node of an older build with the current one; false if there is none. */
    boolean upgradeNode();

    /** Slows down the fsyncs of one of the node's disks, until everything heals. */
    void slowDownDisk(NodeId node);

    /** Moves the node's replicas to another of its disks. */
    void moveReplicas(NodeId node);

    /** Hangs the node's disks for this long. */
    void hangDisk(NodeId node, long nanos);

    void fillDisk(NodeId node, boolean nearlyFull, boolean full);

    List<SimDisk> disksOf(NodeId node);

    /**
     * Corrupts a block on a disk of the node; use one node only, so that not all replicas are hit.
     */
    void flipBits(NodeId node);

    /**
     * Stops the process and replaces one of its disks with an empty one; false if that would lose
     * the last replica of something.
     */
    boolean replaceDisk(NodeId node);

    /**
     * Fails one of the node's disks permanently, under the same condition; the process keeps
     * running.
     */
    boolean failDisk(NodeId node);

    /**
     * Stops the process and replaces its failed disks with empty ones; a disk with a last replica
     * is revived instead.
     */
    void replaceFailedDisks(NodeId node);
}
