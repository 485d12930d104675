package io.ashlar.csi.model;

/**
 * A cluster as one node connects to it. All of the node's volumes share its sessions.
 *
 * @param name the target's IQN, or the subsystem's NQN
 * @param initiator the IQN or NQN that the node presents
 */
public record Target(Protocol protocol, String name, String initiator) {}
