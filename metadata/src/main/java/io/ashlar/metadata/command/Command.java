package io.ashlar.metadata.command;

import io.ashlar.common.Build;
import io.ashlar.common.ChapSecrets;
import io.ashlar.common.Check;
import io.ashlar.common.DeviceId;
import io.ashlar.common.FormatVersion;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.SealedChap;
import io.ashlar.common.crypt.SealedNvmeKeys;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.metadata.state.ApiToken;
import io.ashlar.metadata.state.BackupPolicy;
import io.ashlar.metadata.state.BackupRepository;
import io.ashlar.metadata.state.BackupStatus;
import io.ashlar.metadata.state.CachedWrites;
import io.ashlar.metadata.state.ClusterEvent;
import io.ashlar.metadata.state.ClusterSettings;
import io.ashlar.metadata.state.Compression;
import io.ashlar.metadata.state.CopyPointRecord;
import io.ashlar.metadata.state.Durability;
import io.ashlar.metadata.state.ExternalBase;
import io.ashlar.metadata.state.HealthMute;
import io.ashlar.metadata.state.ImportRecord;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.JobRecord;
import io.ashlar.metadata.state.JobStamp;
import io.ashlar.metadata.state.Mapping;
import io.ashlar.metadata.state.MappingMode;
import io.ashlar.metadata.state.MappingTarget;
import io.ashlar.metadata.state.Member;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.MirrorPeer;
import io.ashlar.metadata.state.Names;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.metadata.state.Placement;
import io.ashlar.metadata.state.ProjectAmounts;
import io.ashlar.metadata.state.QosLimits;
import io.ashlar.metadata.state.ScrubMark;
import io.ashlar.metadata.state.SnapshotSchedule;
import io.ashlar.metadata.state.VolumeRecord;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A change of the control state. The proposer chooses all random values and timestamps and includes
 * them in the command. Each command carries its precondition; if that does not hold, it is rejected
 * and changes nothing.
 */
public sealed interface Command {
    /**
     * The {@link FormatVersion} that a node needs to decode and apply this command. It is refused
     * until that version is active.
     */
    default int formatVersion() {
        return FormatVersion.BASELINE;
    }

    /** A command that is new in format version 2. Its encoding is in {@code control.proto}. */
    sealed interface Version2 extends Command {
        @Override
        default int formatVersion() {
            return 2;
        }
    }

    /**
     * Sets how many nodes vote in Raft. The leader then changes the voters one at a time.
     *
     * @param count 1, 3, 5 or 7, and at most the number of nodes; 0 to unset it
     */
    record SetVoters(int count) implements Version2 {}

    /** Records which health conditions are present at a time; the events of all others end. */
    record NoteConditions(List<ClusterEvent> present, long millis) implements Version2 {
        public NoteConditions {
            present = List.copyOf(present);
        }
    }

    /**
     * Splits every group of a pool (docs/protocol.md, "Splits").
     *
     * @param groups the new number of groups: a higher power of two
     */
    record SplitPool(int pool, int groups) implements Version2 {}

    /**
     * Changes a pool's number of replicas; the planner then adds or removes them. A higher minimum
     * would stop writes, so it takes effect only as far as every group has that many members. The
     * control loop raises it to the rest with {@link RaiseInSyncMin}.
     */
    record SetReplicas(int pool, int replicas, int inSyncMin) implements Version2 {}

    /** Raises a pool's minimum towards the one that {@link SetReplicas} asked for. */
    record RaiseInSyncMin(int pool) implements Version2 {}

    /**
     * Binds a member to another device of its node, in a configuration at {@code epoch + 1}. With
     * its present device, this only ends the epoch.
     *
     * @param member the member's process, which proposes this
     */
    record MoveReplica(PgId pg, long expectedEpoch, ProcessId member, DeviceId device)
            implements Version2 {}

    /** Records scrub progress. Groups of which the node is no longer primary are ignored. */
    record NoteScrubs(NodeId primary, SortedMap<PgId, ScrubMark> marks) implements Version2 {
        public NoteScrubs {
            marks = Collections.unmodifiableSortedMap(new TreeMap<>(marks));
        }
    }

    /** Starts or ends the drain of one device. Its node moves the replicas to its other devices. */
    record DrainDevice(NodeId node, DeviceId device, boolean isDraining) implements Version2 {}

    /** Replaces a node's NVMe/RDMA portals. Rejected unless the process is the registered one. */
    record SetRdmaPortals(ProcessId process, List<String> portals) implements Version2 {
        public SetRdmaPortals {
            portals = List.copyOf(portals);
        }
    }

    /** Gives the cluster its identity; rejected if it has another one. */
    record InitializeCluster(UUID clusterId) implements Command {}

    /**
     * Registers a process. A new incarnation is not a member of any configuration by registering.
     */
    record RegisterNode(NodeRecord node) implements Command {}

    /**
     * Registers a process whose node has been registered before. Rejected if the node has been
     * removed since, because its directories belong to a former member.
     */
    record ReturnNode(NodeRecord node) implements Command {}

    /**
     * Registers a process together with its build, so that no upgrade is finalized in between.
     * Refused if the build does not support the active format version.
     *
     * @param registration a {@link RegisterNode} or {@link ReturnNode}
     */
    record Announce(Command registration, Build build) implements Command {
        public Announce {
            Check.argument(
                    registration instanceof RegisterNode || registration instanceof ReturnNode,
                    "an announcement without a registration");
        }

        NodeId node() {
            return registration instanceof RegisterNode(var node)
                    ? node.id()
                    : ((ReturnNode) registration).node().id();
        }

        @Override
        public int formatVersion() {
            return registration.formatVersion();
        }
    }

    /**
     * Makes a format version the active one, if every node last registered with a build that
     * supports it. Changes nothing if that version or a newer one is active.
     */
    record FinalizeUpgrade(int format) implements Command {}

    /**
     * Cordons or drains a node, or makes it active again. Draining starts a job unless one is open;
     * any other state cancels that job. The result's value is the job's id, or 0.
     */
    record SetAdminState(NodeId node, NodeRecord.AdminState state, JobStamp stamp)
            implements Command {}

    /**
     * Starts a job unless an equivalent one is open; the result's value is its id. A drain also
     * changes the node's state.
     */
    record StartJob(JobKind kind, JobStamp stamp) implements Command {}

    /** Pauses, resumes or cancels an open job. A cancelled drain makes its node active again. */
    record ChangeJob(long job, Wish wish, JobStamp stamp) implements Command {
        /** The requested change. */
        public enum Wish {
            PAUSE,
            RESUME,
            CANCEL
        }
    }

    /**
     * The control loop's update of a running job.
     *
     * @param expectedIndex {@link JobRecord#index} of the job that the update is based on
     * @param state RUNNING, or the final state
     */
    record AdvanceJob(
            long job,
            long expectedIndex,
            JobRecord.State state,
            long done,
            long total,
            String note,
            JobStamp stamp)
            implements Command {}

    /**
     * A primary has finished its part of a per-group job. Idempotent. The last one of a {@link
     * JobKind.Flatten} removes the volume's dependency on its parent layers.
     */
    record FinishGroup(long job, PgId pg) implements Command {}

    /**
     * Freezes a volume's contents for the {@link JobKind.MovePool} with that id, if the access
     * epoch matches; the result's value is the layer. The owner has drained admitted I/O and holds
     * new I/O.
     *
     * @param key as in {@link TakeCopyPoint}
     * @param isLast whether the owner keeps holding, so that the volume can switch pools as soon as
     *     this layer is copied
     */
    record FreezeForMove(long job, long expectedAccessEpoch, CopyPointKey key, boolean isLast)
            implements Command {}

    /**
     * A placement group of the destination pool has copied a layer. The last one switches the
     * volume's pool, if its owner is still holding. Idempotent.
     */
    record FinishLayer(long job, PgId pg, long layer) implements Command {}

    /** Changes the cluster's settings, if they are still as expected. */
    record ChangeSettings(ClusterSettings expected, ClusterSettings wanted) implements Command {}

    /** Drains a node in favor of a named successor. The result's value is the drain's job id. */
    record ReplaceNode(NodeId node, NodeId heir, JobStamp stamp) implements Command {}

    /**
     * Sets a node's weight or failure domain, or both.
     *
     * @param weight 0 for the capacity of its devices; if absent it stays
     * @param failureDomain empty for the one of its configuration; if absent it stays
     */
    record SetNode(NodeId node, OptionalInt weight, Optional<String> failureDomain)
            implements Command {}

    /**
     * Removes a node that holds nothing and is no group's target. It can register again with empty
     * directories.
     */
    record RemoveNode(NodeId node) implements Command {}

    /**
     * Creates a pool with its placement groups, at epoch 1. Each group's first members are the
     * registered processes of its targets, with a device of each.
     *
     * @param groups what the planner chose, {@code pgCount} of them, in order
     */
    record CreatePool(
            String name,
            int replicas,
            int inSyncMin,
            Compression compression,
            List<Placement> groups)
            implements Command {
        /** A pool without compression. */
        public CreatePool(String name, int replicas, int inSyncMin, List<Placement> groups) {
            this(name, replicas, inSyncMin, Compression.NONE, groups);
        }
    }

    /** Sets the compression for blocks written to a pool from now on. */
    record CompressPool(int pool, Compression compression) implements Command {}

    /** Removes a pool without volumes, and its groups. */
    record DeletePool(int pool) implements Command {}

    /**
     * Changes a group's configuration to {@code epoch + 1}.
     *
     * @param expectedEpoch the present epoch
     * @param proposer the proposing process; it must be its node's registered incarnation
     */
    record ReconfigureGroup(PgId pg, long expectedEpoch, ProcessId proposer, Change change)
            implements Command {
        public sealed interface Change {
            /** The primary removes unresponsive members. */
            record Remove(SortedSet<NodeId> nodes) implements Change {}

            /**
             * The primary adds a learner that has caught up durably.
             *
             * @param targetsIndex of the targets under which the catch-up began; they must be
             *     unchanged
             */
            record Add(Member member, long targetsIndex) implements Change {}

            /** The primary hands its role to another member; the membership is unchanged. */
            record HandOver(NodeId to) implements Change {}

            /**
             * A secondary whose grace period has expired takes over, and removes the former
             * primary.
             */
            record Petition() implements Change {}

            /**
             * A returning process of a node that was a member when the whole configuration went
             * down becomes primary, with its device unchanged. Members are then all nodes of the
             * last configuration that have come back with another incarnation and the same device,
             * as registered when the command is applied.
             */
            record Lead() implements Change {}

            /**
             * Like {@link Lead}, by a node that may have lost the last acknowledged writes ({@link
             * CachedWrites}), because the nodes that may have them have been away too long. It
             * becomes the only member.
             */
            record LeadAlone() implements Change {}
        }
    }

    /** Sets a group's target replicas and preferred primary. Does not change the epoch. */
    record RetargetGroup(PgId pg, Placement expected, Placement wanted) implements Command {}

    /**
     * Creates a volume; the result's value is its id.
     *
     * @param base placement group of its first chunk
     * @param owner its first owner
     * @param anyHostLun LUN under which every host sees it, or -1
     */
    record CreateVolume(
            String name,
            String pool,
            long bytes,
            int chunkBytes,
            int logicalBlockBytes,
            int base,
            ProcessId owner,
            int anyHostLun)
            implements Command {}

    /**
     * Creates a volume whose data is encrypted, as its clones' will be.
     *
     * @param key of the data, sealed with a cluster key
     */
    record CreateEncryptedVolume(CreateVolume volume, Sealed key) implements Command {}

    /**
     * Creates a volume of {@link Durability#REPLICATED}.
     *
     * @param volume one of the two above
     */
    record CreateReplicatedVolume(Command volume) implements Command {
        @Override
        public int formatVersion() {
            return volume.formatVersion();
        }
    }

    /**
     * Creates a volume and maps it to every host under the lowest free LUN, atomically. The
     * result's value is the volume's id.
     *
     * @param volume one of the three above, or {@link CloneVolume}, with LUN -1
     */
    record CreateForEveryHost(Command volume) implements Command {
        @Override
        public int formatVersion() {
            return volume.formatVersion();
        }
    }

    /**
     * Switches a volume to sync durability. Its owner at the expected access epoch has already
     * flushed all acknowledged writes, and is holding new ones.
     */
    record HardenVolume(VolumeId volume, long expectedAccessEpoch) implements Command {}

    /**
     * The same key of a volume, sealed with another cluster key.
     *
     * @param expected as it is sealed now
     */
    record ResealVolumeKey(VolumeId volume, Sealed expected, Sealed key) implements Command {}

    /**
     * Deletes a volume and its mappings, if the access epoch matches. It must have no snapshots,
     * and no other volume may depend on it.
     */
    record DeleteVolume(VolumeId volume, long expectedAccessEpoch) implements Command {}

    /**
     * Makes a volume larger. Existing data is unchanged; the new range reads as zeros.
     *
     * @param expectedBytes the present size
     */
    record GrowVolume(VolumeId volume, long expectedBytes, long bytes) implements Command {}

    /**
     * Shrinks a volume, if the access epoch matches. Data beyond the new end stays hidden even if
     * the volume grows again; snapshots are unchanged. The owner has drained admitted I/O and holds
     * new I/O.
     *
     * @param expectedBytes the current size
     * @param keep name of a snapshot to take first; empty for none
     * @param millis since 1970, by the proposer's wall clock; for display
     */
    record ShrinkVolume(
            VolumeId volume,
            long expectedAccessEpoch,
            long expectedBytes,
            long bytes,
            String keep,
            long millis)
            implements Command {}

    /**
     * Freezes the contents of volumes at one point in time (docs/protocol.md, "Barriers"):
     * atomically for all of them. Their owners have drained admitted I/O and hold new I/O.
     *
     * @param name of each volume's snapshot
     * @param millis since 1970, by the proposer's wall clock; for display
     */
    record TakeSnapshots(List<Part> volumes, String name, long millis) implements Command {
        /** A volume and its expected access epoch. */
        public record Part(VolumeId volume, long expectedAccessEpoch) {}

        /** A command for these volumes and their expected access epochs. */
        public static TakeSnapshots at(
                SortedMap<VolumeId, Long> accessEpochs, String name, long millis) {
            return new TakeSnapshots(
                    accessEpochs.entrySet().stream()
                            .map(each -> new Part(each.getKey(), each.getValue()))
                            .toList(),
                    name,
                    millis);
        }
    }

    /** Renames, protects or unprotects a snapshot; absent fields are unchanged. */
    record ChangeSnapshot(
            VolumeId volume, long layer, Optional<String> name, Optional<Boolean> isProtected)
            implements Command {
        /** Sets both fields. */
        public ChangeSnapshot(VolumeId volume, long layer, String name, boolean isProtected) {
            this(volume, layer, Optional.of(name), Optional.of(isProtected));
        }
    }

    /** Deletes a snapshot that is not protected, and that no volume depends on. */
    record DeleteSnapshot(VolumeId volume, long layer) implements Command {}

    /**
     * Freezes the contents of a volume for tokens (ADR 15), if the access epoch matches; the
     * result's value is the layer. The owner has drained admitted I/O and holds new I/O.
     *
     * @param key of {@link CopyPointRecord}
     */
    record TakeCopyPoint(VolumeId volume, long expectedAccessEpoch, CopyPointKey key)
            implements Command {}

    /**
     * Expires a copy point, or removes one that has already expired.
     *
     * @param isOver whether it has already expired
     */
    record EndCopyPoint(VolumeId volume, long layer, boolean isOver) implements Command {}

    /**
     * Rolls a volume back to one of its snapshots, growing it if the snapshot is larger. Another
     * snapshot preserves the previous contents. The owner has drained admitted I/O and holds new
     * I/O.
     *
     * @param safetyName name of that other snapshot
     */
    record RollBack(
            VolumeId volume, long expectedAccessEpoch, long layer, String safetyName, long millis)
            implements Command {}

    /**
     * Makes a whole volume read as zeros, by opening a layer with nothing beneath it. Snapshots are
     * unchanged. The owner has drained admitted I/O and holds new I/O.
     *
     * @param expectedLayer the current layer, so that a duplicate has no effect
     */
    record FormatVolume(VolumeId volume, long expectedAccessEpoch, long expectedLayer)
            implements Command {}

    /**
     * Creates a copy-on-write clone of a snapshot; the result's value is its id.
     *
     * @param lun LUN under which every host sees it, or -1
     */
    record CloneVolume(String name, VolumeId source, long layer, ProcessId owner, int lun)
            implements Command {}

    /**
     * Gives a volume another name.
     *
     * @param expectedName the present one
     */
    record RenameVolume(VolumeId volume, String expectedName, String name) implements Command {}

    /**
     * Creates a volume or snapshots with labels, atomically. The result is that of the creation.
     *
     * @param creation a command of format version 1 that creates an empty volume, or {@link
     *     TakeSnapshots}
     */
    record CreateLabeled(Command creation, SortedMap<String, String> labels) implements Version2 {
        public CreateLabeled {
            Check.argument(
                    creation instanceof CreateVolume
                            || creation instanceof CreateEncryptedVolume
                            || creation instanceof CreateReplicatedVolume
                            || creation instanceof CreateForEveryHost
                            || creation instanceof TakeSnapshots,
                    "labels for a command that creates nothing");
        }
    }

    /**
     * Clones a snapshot, or a volume as it is now. The result's value is the clone's id.
     *
     * @param layer the snapshot's; 0 for the volume itself, whose owner at the expected access
     *     epoch holds I/O
     * @param origin the snapshot's id or the volume's identity, by which a retry is recognized
     * @param bytes at least the source's size; 0 for that size
     * @param lun for every host, or -1
     * @param isForEveryHost whether to map it to every host under the lowest free LUN
     */
    record CreateClone(
            String name,
            VolumeId source,
            long layer,
            long expectedAccessEpoch,
            UUID origin,
            long bytes,
            ProcessId owner,
            int lun,
            boolean isForEveryHost,
            SortedMap<String, String> labels)
            implements Version2 {}

    /** Sets labels of a snapshot, and removes others. */
    record LabelSnapshot(
            VolumeId volume,
            long layer,
            SortedMap<String, String> labels,
            SortedSet<String> removed)
            implements Version2 {}

    /**
     * Deletes a volume permanently, even if it has snapshots or clones. They stay usable, and its
     * record is kept until the last of them is gone (docs/protocol.md, "Deferred deletion").
     *
     * @param millis since 1970, for display
     */
    record DeferVolumeDeletion(VolumeId volume, long expectedAccessEpoch, long millis)
            implements Version2 {}

    /** Like {@link DeleteSnapshot}, even if it has clones; they keep the blocks that they read. */
    record DeferSnapshotDeletion(VolumeId volume, long layer) implements Version2 {}

    /** Like {@link RollBack}, but discards the present contents. */
    record Revert(VolumeId volume, long expectedAccessEpoch, long layer) implements Version2 {}

    /**
     * Joins the adjacent spans of a volume in all that read them.
     *
     * @param groups the number of groups of the pool, all of which have confirmed the vacancies
     * @param vacancies see {@link io.ashlar.metadata.state.SpanJoins}
     */
    record JoinSpans(VolumeId volume, int pool, int groups, List<LayerSpan> vacancies)
            implements Version2 {}

    /** Sets labels of a volume, and removes others. */
    record LabelVolume(VolumeId volume, SortedMap<String, String> labels, SortedSet<String> removed)
            implements Command {}

    /**
     * Maps a volume to every host; the result's value is the LUN.
     *
     * @param lun -1 for the lowest that is free at all of them
     */
    record MapToEveryHost(VolumeId volume, int lun) implements Command {}

    /** Removes a volume's mapping to every host. */
    record UnmapFromEveryHost(VolumeId volume) implements Command {}

    /**
     * Moves a volume to the trash, if the access epoch matches: it is unmapped, and its data is
     * kept for the currently configured time.
     *
     * @param millis since 1970, by the proposer's wall clock; for display
     */
    record TrashVolume(VolumeId volume, long expectedAccessEpoch, long millis) implements Command {}

    /**
     * Restores a volume from the trash under this name, with each former mapping whose LUN is free.
     */
    record RestoreVolume(VolumeId volume, String name) implements Command {}

    /**
     * Deletes a volume that is in the trash.
     *
     * @param expectedMillis when it was trashed, so that a volume restored in between is not purged
     */
    record PurgeVolume(VolumeId volume, long expectedMillis) implements Command {}

    /**
     * Reduces the remaining time of volumes in the trash. Volumes that do not match are skipped.
     */
    record AgeTrash(List<Part> volumes) implements Command {
        /** Most volumes of one command. */
        public static final int VOLUMES_MAX = 1024;

        /**
         * A volume.
         *
         * @param expectedMillis as in {@link PurgeVolume}
         * @param expectedLeftMillis its previous remaining time
         * @param leftMillis its new remaining time, which is less
         */
        public record Part(
                VolumeId volume, long expectedMillis, long expectedLeftMillis, long leftMillis) {}
    }

    /**
     * Gives an import exclusive access to a volume, if the access epoch matches.
     *
     * @param stream the stream's random id
     * @param base the newest layer of the stream's base snapshot; 0 if the volume was created for
     *     the import, and is deleted if that is cancelled
     */
    record BeginImport(VolumeId volume, long expectedAccessEpoch, UUID stream, long base)
            implements Command {}

    /**
     * Records an import's progress, as in {@link ImportRecord}; an outdated update has no effect.
     */
    record NoteImport(VolumeId volume, UUID stream, boolean isChecked, long position)
            implements Command {}

    /**
     * Completes an import: hosts can use the volume again, with the imported contents.
     *
     * @param snapshot name of a snapshot to take of it; empty for none
     * @param origin id of these contents where they came from
     * @param millis since 1970, by the proposer's wall clock
     */
    record FinishImport(
            VolumeId volume,
            long expectedAccessEpoch,
            UUID stream,
            String snapshot,
            UUID origin,
            long millis)
            implements Command {}

    /** Cancels an import and discards its data. */
    record CancelImport(VolumeId volume, long expectedAccessEpoch, UUID stream)
            implements Command {}

    /** Sets a volume's QoS limits; {@link QosLimits#NONE} removes them. */
    record LimitVolume(VolumeId volume, QosLimits limits) implements Command {}

    /** Sets the combined QoS limits of all volumes of a pool. */
    record LimitPool(int pool, QosLimits limits) implements Command {}

    /** Makes a schedule of snapshots, or changes the one of that name. */
    record SetSchedule(SnapshotSchedule schedule) implements Command {}

    /** Deletes a schedule; the snapshots that it took stay. */
    record DeleteSchedule(String name) implements Command {}

    /**
     * Records that a schedule has handled a scheduled time.
     *
     * @param doneMillis since 1970
     */
    record NoteSchedule(String name, long doneMillis) implements Command {}

    /** Makes a registered process the owner, at {@code accessEpoch + 1}. */
    record TakeOwnership(VolumeId volume, long expectedAccessEpoch, ProcessId owner)
            implements Command {}

    /**
     * The present owner, which has drained what it admitted, makes another process the owner, at
     * {@code accessEpoch + 1}; the record then says so ({@link VolumeRecord#isHandedOver}).
     */
    record MoveOwnership(VolumeId volume, long expectedAccessEpoch, ProcessId owner)
            implements Command {}

    /**
     * Changes a volume's reservations, on behalf of its owner at that access epoch. The result's
     * value is the code of the {@link io.ashlar.common.reservation.ReservationVerdict}; a verdict
     * other than DONE has changed nothing.
     */
    record ChangeReservations(VolumeId volume, long expectedAccessEpoch, ReservationChange change)
            implements Command {}

    /** Creates a host. */
    record CreateHost(String host) implements Command {
        @Override
        public int formatVersion() {
            return Names.formatVersionOfHost(host);
        }
    }

    /**
     * Removes a host's CHAP secrets. Established sessions are not affected. Versions before cluster
     * keys also set unencrypted secrets with this command.
     */
    record SetChap(String host, Optional<ChapSecrets> chap) implements Command {}

    /** Sets a host's CHAP secrets. Established sessions are not affected. */
    record SealChap(String host, SealedChap chap) implements Command {}

    /**
     * Reseals a host's secrets with another key.
     *
     * @param expected the current sealed secrets; empty if they are unencrypted
     */
    record ResealChap(String host, Optional<SealedChap> expected, SealedChap chap)
            implements Command {}

    /** Adds or removes an NQN of a host. Connections that use a removed NQN are closed. */
    record SetNqn(String host, String nqn, boolean isIts) implements Command {
        @Override
        public int formatVersion() {
            return isIts ? Names.formatVersionOfHost(nqn) : 1;
        }
    }

    /**
     * Sets, removes or re-encrypts the NVMe keys of a known host. Established queues are not
     * affected.
     *
     * @param expected the keys that it has now
     */
    record SetNvmeKeys(String host, SealedNvmeKeys expected, SealedNvmeKeys keys)
            implements Command {}

    /** Gives a node a free range of NVMe controller ids, unless it has one. */
    record ClaimControllerRange(NodeId node) implements Command {}

    /** Sets a mute, or removes it if it is not active at {@code nowMillis}. */
    record MuteHealth(HealthMute mute, long nowMillis) implements Command {}

    /** Deletes a host that has no mappings, and its secrets. */
    record DeleteHost(String host) implements Command {}

    /** Maps a volume to a host; LUN -1 takes the lowest free one. The result's value is the LUN. */
    record MapVolume(Mapping mapping) implements Command {}

    /** Unmaps a volume from a host. */
    record UnmapVolume(String host, VolumeId volume) implements Command {}

    /** Creates an empty host group. */
    record CreateHostGroup(String group) implements Command {}

    /** Deletes a host group that has no mappings; its hosts stay. */
    record DeleteHostGroup(String group) implements Command {}

    /**
     * Adds a host to a group; none of the group's LUNs or volumes may already be in use on the
     * host.
     */
    record JoinHostGroup(String group, String host) implements Command {}

    /** Removes a host from a group, and with it the group's mappings. */
    record LeaveHostGroup(String group, String host) implements Command {}

    /**
     * Maps a volume to all current and future hosts of a group; LUN -1 takes the lowest that is
     * free at all of them. The result's value is the LUN.
     */
    record MapVolumeToGroup(String group, VolumeId volume, int lun) implements Command {}

    /** Unmaps a volume from the hosts of a group. */
    record UnmapVolumeFromGroup(String group, VolumeId volume) implements Command {}

    /** Adds an API token without recording its creator. */
    record CreateToken(ApiToken token) implements Command {
        public CreateToken {
            Check.argument(token.creator().isEmpty(), "only IssueToken records a creator");
        }
    }

    /**
     * Adds an API token with its creator. Rejected if the creator has been revoked.
     *
     * @param creatorHash of the creator's secret; empty if the creator is a node or its local token
     */
    record IssueToken(ApiToken token, String creatorHash) implements Version2 {}

    /** Deletes an API token, and keeps the tokens that it created. */
    record RevokeToken(String name) implements Command {}

    /**
     * Deletes an API token and all that it created, directly or not.
     *
     * @param spared a descendant that is kept, with its own descendants; empty for none
     */
    record RevokeTokenTree(String name, String spared) implements Version2 {}

    /**
     * Records the key that a node authenticates with, and revokes its former one.
     *
     * @param expected the former key; empty if there is none
     */
    record SetNodeKey(NodeId node, String expected, String key) implements Command {}

    /** Lets hosts see volumes that a recovery holds. */
    record ReleaseVolumes(List<VolumeId> volumes) implements Command {
        public ReleaseVolumes {
            volumes = List.copyOf(volumes);
        }
    }

    /** Ends a recovery, so that space is freed again. */
    record FinishRecovery() implements Command {}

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
            implements Version2 {}

    /**
     * Maps a snapshot through its view, an internal clone, and returns the LUN.
     *
     * @param mapping names the snapshot's volume, and must be read-only
     * @param owner of the view, if that has to be created
     */
    record MapSnapshot(MapWithMode mapping, long layer, ProcessId owner) implements Version2 {}

    /** Takes all access from a host, or gives it back. Its mappings are kept. */
    record FenceHost(String host, boolean isFenced) implements Version2 {}

    /** Applies a change only if it removes no mapping, as deleting a mapped volume would. */
    record KeepMappings(Command change) implements Version2 {
        public KeepMappings {
            checkIsNoRequest(change);
        }
    }

    /**
     * Applies a change on behalf of a project. Names in it are local to the project, it can refer
     * only to the project's objects, and what it creates joins the project.
     */
    record InProject(String project, Command change) implements Version2 {
        public InProject {
            checkIsNoRequest(change);
        }
    }

    /** Creates a project. One that exists must have the same quotas. */
    record CreateProject(String project, ProjectAmounts quotas) implements Version2 {}

    /** Replaces a project's quotas. They may be below its usage, which then cannot grow. */
    record SetQuotas(String project, ProjectAmounts quotas) implements Version2 {}

    /** Deletes a project that has nothing in it. */
    record DeleteProject(String project) implements Version2 {}

    /** Puts a host into a project, or takes it out. */
    record AssignHost(String project, String host, boolean isMember) implements Version2 {}

    /**
     * Adds or replaces a backup repository.
     *
     * @param expected its present secrets; empty if it must be new
     */
    record SetBackupRepository(BackupRepository repository, Optional<Sealed> expected)
            implements Version2 {
        @Override
        public int formatVersion() {
            return repository.formatVersion();
        }
    }

    /** Removes a repository that is not in use. Its backups stay. */
    record DeleteBackupRepository(String name) implements Version2 {}

    /**
     * Creates or updates a backup policy.
     *
     * @param series used if the policy is new, or has another repository
     */
    record SetBackupPolicy(
            String name,
            SortedSet<VolumeId> volumes,
            BackupPolicy.Settings settings,
            UUID series,
            long millis)
            implements Version2 {
        @Override
        public int formatVersion() {
            return settings.formatVersion();
        }
    }

    /** Deletes a policy. Its backups stay. */
    record DeleteBackupPolicy(String name) implements Version2 {}

    /** Replaces the status of a policy that is still at that revision. */
    record SetBackupStatus(String policy, long expectedRevision, BackupStatus status)
            implements Version2 {
        @Override
        public int formatVersion() {
            return status.formatVersion();
        }
    }

    /**
     * Changes a policy's status and takes snapshots, which become the layers of its running backup.
     */
    record BeginBackup(SetBackupStatus change, TakeSnapshots snapshots) implements Version2 {
        @Override
        public int formatVersion() {
            return change.formatVersion();
        }
    }

    /**
     * Creates a volume that reads as its base, and starts the job that fills it. The result's value
     * is the volume's id.
     */
    record CreateWithBase(Command creation, ExternalBase base, JobStamp stamp) implements Version2 {
        public CreateWithBase {
            checkIsNoRequest(creation);
        }
    }

    /**
     * Adds or replaces a mirror peer.
     *
     * @param expected its present record; empty if it must be new
     */
    record SetMirrorPeer(MirrorPeer peer, Optional<MirrorPeer> expected) implements Version2 {}

    /** Revokes a peer's token. Its mirrors stay, and fail until it is paired again. */
    record DeleteMirrorPeer(String name) implements Version2 {}

    /**
     * Creates this cluster's side of a mirror.
     *
     * @param volumes of a source, with their keys; empty for a destination
     * @param pool of the destination's volumes
     */
    record CreateMirror(
            String name,
            UUID id,
            String peer,
            SortedMap<VolumeId, UUID> volumes,
            String pool,
            Mirror.Settings settings)
            implements Version2 {}

    /**
     * Changes a mirror.
     *
     * @param expectedRevision 0 for any
     * @param held behind a barrier, the access epochs at which the owners hold; otherwise empty
     */
    record ChangeMirror(
            UUID mirror, long expectedRevision, SortedMap<VolumeId, Long> held, MirrorChange change)
            implements Version2 {
        public ChangeMirror {
            if (change instanceof MirrorChange.AddCopy add) {
                checkIsNoRequest(add.creation());
            }
        }

        @Override
        public int formatVersion() {
            return change.formatVersion();
        }
    }

    private static void checkIsNoRequest(Command change) {
        Check.argument(
                !(change instanceof Administer) && !(change instanceof ConcludeRequest),
                "a request within a request");
    }

    /**
     * A change requested through the administration API: applied once per idempotency key, and
     * recorded in the audit log. Its outcome is that of the change; a retry gets the first outcome.
     */
    record Administer(AdminRequest request, Command change) implements Command {
        public Administer {
            checkIsNoRequest(change);
        }

        @Override
        public int formatVersion() {
            return change.formatVersion();
        }
    }

    /**
     * Records the response to a completed API request. A request that submitted no command gets its
     * audit entry here.
     *
     * @param status of HTTP, 200 to 299
     * @param answer the response for retries; empty if it is too long to keep, or if there is none
     */
    record ConcludeRequest(AdminRequest request, int status, String answer) implements Command {}
}
