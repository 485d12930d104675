package io.ashlar.metadata.hosts;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.SealedChap;
import io.ashlar.common.crypt.SealedNvmeKeys;
import io.ashlar.metadata.model.Command;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** The commands for hosts, host groups and mappings. */
public sealed interface HostCommand extends Command {
    /**
     * Maps a volume to every host; the result's value is the LUN.
     *
     * @param lun -1 for the lowest that is free at all of them
     */
    record MapToEveryHost(VolumeId volume, int lun) implements HostCommand {}

    /** Removes a volume's mapping to every host. */
    record UnmapFromEveryHost(VolumeId volume) implements HostCommand {}

    /** Creates a host. */
    record CreateHost(String host) implements HostCommand {}

    /**
     * Removes a host's CHAP secrets. Established sessions are not affected. Versions before cluster
     * keys also set unencrypted secrets with this command.
     */
    record SetChap(String host, Optional<ChapSecrets> chap) implements HostCommand {}

    /** Sets a host's CHAP secrets. Established sessions are not affected. */
    record SealChap(String host, SealedChap chap) implements HostCommand {}

    /**
     * Reseals a host's secrets with another key.
     *
     * @param expected the current sealed secrets; empty if they are unencrypted
     */
    record ResealChap(String host, Optional<SealedChap> expected, SealedChap chap)
            implements HostCommand {}

    /** Adds or removes an NQN of a host. Connections that use a removed NQN are closed. */
    record SetNqn(String host, String nqn, boolean isIts) implements HostCommand {}

    /**
     * Sets, removes or re-encrypts the NVMe keys of a known host. Established queues are not
     * affected.
     *
     * @param expected the keys that it has now
     */
    record SetNvmeKeys(String host, SealedNvmeKeys expected, SealedNvmeKeys keys)
            implements HostCommand {}

    /** Deletes a host that has no mappings, and its secrets. */
    record DeleteHost(String host) implements HostCommand {}

    /** Maps a volume to a host; LUN -1 takes the lowest free one. The result's value is the LUN. */
    record MapVolume(Mapping mapping) implements HostCommand {}

    /** Unmaps a volume from a host. */
    record UnmapVolume(String host, VolumeId volume) implements HostCommand {}

    /** Creates an empty host group. */
    record CreateHostGroup(String group) implements HostCommand {}

    /** Deletes a host group that has no mappings; its hosts stay. */
    record DeleteHostGroup(String group) implements HostCommand {}

    /**
     * Adds a host to a group; none of the group's LUNs or volumes may already be in use on the
     * host.
     */
    record JoinHostGroup(String group, String host) implements HostCommand {}

    /** Removes a host from a group, and with it the group's mappings. */
    record LeaveHostGroup(String group, String host) implements HostCommand {}

    /**
     * Maps a volume to all current and future hosts of a group; LUN -1 takes the lowest that is
     * free at all of them. The result's value is the LUN.
     */
    record MapVolumeToGroup(String group, VolumeId volume, int lun) implements HostCommand {}

    /** Unmaps a volume from the hosts of a group. */
    record UnmapVolumeFromGroup(String group, VolumeId volume) implements HostCommand {}

    /**
     * Maps a volume, and returns the LUN. A mapping that exists must have the same mode.
     *
     * @param lun -1 for the lowest free one
     * @param avoidsFreedLuns whether -1 skips the LUNs that the target's hosts have lost recently
     */
    record MapWithMode(
            MappingTarget target,
            VolumeId volume,
            int lun,
            MappingMode mode,
            boolean avoidsFreedLuns)
            implements HostCommand {}

    /** Takes all access from a host, or gives it back. Its mappings are kept. */
    record FenceHost(String host, boolean isFenced) implements HostCommand {}

    /**
     * @param site empty for none
     */
    record SetHostSite(String host, String site) implements HostCommand {}

    /**
     * Releases the LUNs that hosts without a session have lost between two log indexes, and old
     * ones of all hosts; see {@link HeldLun}. Only logs of format version 5 have it.
     *
     * @param idleHosts those without a recent session; the empty name stands for all hosts at once
     */
    record ReviewLuns(long afterIndex, long throughIndex, SortedSet<String> idleHosts, long millis)
            implements HostCommand {}

    /**
     * Records what a node has seen of its hosts, in the order of the components. A node has one
     * such command in flight at a time.
     *
     * @param aliveNodes those that it hears, itself included
     */
    record ReportViews(
            ProcessId process,
            List<ViewReport.Use> uses,
            List<ViewReport.Change> changes,
            List<ViewReport.Quiet> quiet,
            SortedSet<NodeId> aliveNodes)
            implements HostCommand, Version6 {}

    /** Applies a change under another policy than {@link ViewPolicy#REFUSE}. */
    record WithViewPolicy(ViewPolicy policy, Command change) implements HostCommand, Version6 {
        public WithViewPolicy {
            Command.checkIsNoRequest(change);
        }
    }

    /** Applies a change only if it removes no mapping, as deleting a mapped volume would. */
    record KeepMappings(Command change) implements HostCommand {
        public KeepMappings {
            Command.checkIsNoRequest(change);
        }
    }
}
