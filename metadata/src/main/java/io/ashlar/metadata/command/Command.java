package io.ashlar.metadata.command;

import io.ashlar.common.Build;
import io.ashlar.common.ChapSecrets;
import io.ashlar.common.Check;
import io.ashlar.common.FormatVersion;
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
import io.ashlar.metadata.state.CachedWrites;
import io.ashlar.metadata.state.ClusterSettings;
import io.ashlar.metadata.state.Compression;
import io.ashlar.metadata.state.CopyPointRecord;
import io.ashlar.metadata.state.Durability;
import io.ashlar.metadata.state.HealthMute;
import io.ashlar.metadata.state.ImportRecord;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.JobRecord;
import io.ashlar.metadata.state.JobStamp;
import io.ashlar.metadata.state.Mapping;
import io.ashlar.metadata.state.Member;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.metadata.state.Placement;
import io.ashlar.metadata.state.QosLimits;
import io.ashlar.metadata.state.SnapshotSchedule;
import io.ashlar.metadata.state.VolumeRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;

/**
 * A change of the control state. Whatever is random or of the clock was decided by the proposer and
 * stands in the command. Each carries the condition under which it applies; when that does not
 * hold, it changes nothing and is rejected.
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

    /** Gives the cluster its identity; rejected if it has another one. */
    record InitializeCluster(UUID clusterId) implements Command {}

    /**
     * A process announces itself. A node that registers with a new incarnation belongs to no
     * configuration by that.
     */
    record RegisterNode(NodeRecord node) implements Command {}

    /**
     * The same by a process that has seen its node registered. Refused if the node has been removed
     * since: its directories are of a member that is no more.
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
     * Cordons or drains a node, or takes that back. A drain is a job, which begins with this unless
     * one is open, and is cancelled by another state. The result's value is the job's id, or 0.
     */
    record SetAdminState(NodeId node, NodeRecord.AdminState state, JobStamp stamp)
            implements Command {}

    /**
     * Begins a job, if none like it is open; the result's value is its id. A drain changes the
     * node's state with it.
     */
    record StartJob(JobKind kind, JobStamp stamp) implements Command {}

    /** Pauses, resumes or cancels an open job. A cancelled drain makes its node active again. */
    record ChangeJob(long job, Wish wish, JobStamp stamp) implements Command {
        /** What an operator wants of a job. */
        public enum Wish {
            PAUSE,
            RESUME,
            CANCEL
        }
    }

    /**
     * The control loop's word on a job that runs.
     *
     * @param expectedIndex {@link JobRecord#index} of the job that it judged by
     * @param state RUNNING, or how it ended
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
     * A primary has done its part of a job that goes group by group. Sent again it changes nothing.
     * The last one of a {@link JobKind.Flatten} frees the volume of what it rested on.
     */
    record FinishGroup(long job, PgId pg) implements Command {}

    /**
     * Freezes what a volume shows, to be copied by the {@link JobKind.MovePool} of that number, if
     * its access epoch is still this; the result's value is the layer. Its owner has drained what
     * it admitted, and holds the rest.
     *
     * @param key as in {@link TakeCopyPoint}
     * @param isLast whether the owner goes on holding, so that the volume can be in the new pool as
     *     soon as this layer is
     */
    record FreezeForMove(long job, long expectedAccessEpoch, CopyPointKey key, boolean isLast)
            implements Command {}

    /**
     * A placement group of the pool that a volume moves to has all that a layer shows. The last one
     * moves the volume, if its owner still holds. Sent again it changes nothing.
     */
    record FinishLayer(long job, PgId pg, long layer) implements Command {}

    /** Changes the cluster's settings, if they are still as expected. */
    record ChangeSettings(ClusterSettings expected, ClusterSettings wanted) implements Command {}

    /** Drains a node, and has another take its place. The result's value is the drain's job. */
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
     * Forgets a node: nothing is on it or planned for it. A process that begins with empty
     * directories makes it known again.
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
        /** One that compresses nothing. */
        public CreatePool(String name, int replicas, int inSyncMin, List<Placement> groups) {
            this(name, replicas, inSyncMin, Compression.NONE, groups);
        }
    }

    /** Has blocks of a pool compressed, or not any more, that are written from now on. */
    record CompressPool(int pool, Compression compression) implements Command {}

    /** Removes a pool in which no volume lies, with its groups. */
    record DeletePool(int pool) implements Command {}

    /**
     * Changes a group's configuration to {@code epoch + 1}.
     *
     * @param expectedEpoch the present epoch
     * @param proposer the process that asks; it must be its node's registered incarnation
     */
    record ReconfigureGroup(PgId pg, long expectedEpoch, ProcessId proposer, Change change)
            implements Command {
        /** What is to change. */
        public sealed interface Change {
            /** The primary takes silent members out. */
            record Remove(SortedSet<NodeId> nodes) implements Change {}

            /**
             * The primary takes a learner in that is level and on stable storage.
             *
             * @param targetsIndex of the targets under which it began to learn; they must still
             *     stand
             */
            record Add(Member member, long targetsIndex) implements Change {}

            /** The primary gives its lead to another member; the members stay. */
            record HandOver(NodeId to) implements Change {}

            /** A backup whose grace has run out takes the lead; the former primary is out. */
            record Petition() implements Change {}

            /**
             * A returning process of a node that was a member when the whole configuration went
             * down takes the lead, with its device unchanged. Members are then all nodes of the
             * last configuration that have come back with another incarnation and the same device,
             * as registered when the command is applied.
             */
            record Lead() implements Change {}

            /**
             * The same by one that may have lost what was acknowledged last ({@link CachedWrites}),
             * because the others that may have it have stayed away for too long. It is alone.
             */
            record LeadAlone() implements Change {}
        }
    }

    /** The planner's wish for a group's replicas and lead. Does not change the epoch. */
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
     * From now on a volume acknowledges only what is on stable storage. What it has acknowledged is
     * there already: its owner at the expected access epoch has seen to that, and holds.
     */
    record HardenVolume(VolumeId volume, long expectedAccessEpoch) implements Command {}

    /**
     * The same key of a volume, sealed with another cluster key.
     *
     * @param expected as it is sealed now
     */
    record ResealVolumeKey(VolumeId volume, Sealed expected, Sealed key) implements Command {}

    /**
     * Deletes a volume and its mappings, if the access epoch is still this. It must have no
     * snapshots, and no other volume may rest on it.
     */
    record DeleteVolume(VolumeId volume, long expectedAccessEpoch) implements Command {}

    /**
     * Makes a volume larger. What was read and written before is as it was; what is new reads as
     * zeros.
     *
     * @param expectedBytes the present size
     */
    record GrowVolume(VolumeId volume, long expectedBytes, long bytes) implements Command {}

    /**
     * Makes a volume smaller, if its access epoch is still this. What lay beyond its new end is not
     * seen any more, also when the volume grows again; its snapshots stay as they are. Its owner
     * has drained what it admitted, and holds the rest.
     *
     * @param expectedBytes the present size
     * @param keep name of a snapshot of what it shows until now; empty for none
     * @param millis since 1970, by the proposer's wall clock: for people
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
     * Freezes the contents of volumes at one point in time (docs/protocol.md, "Barriers"): of all
     * of them, or of none. Their owners have drained what they admitted, and hold the rest.
     *
     * @param name of each volume's snapshot
     * @param millis since 1970, by the proposer's wall clock: for people
     */
    record TakeSnapshots(List<Part> volumes, String name, long millis) implements Command {
        /** A volume, if its access epoch is still this. */
        public record Part(VolumeId volume, long expectedAccessEpoch) {}

        /** One of each volume, if its access epoch is still as given. */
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

    /**
     * Renames a snapshot, protects it, or takes that back.
     *
     * @param name if absent it stays
     * @param isProtected if absent it stays
     */
    record ChangeSnapshot(
            VolumeId volume, long layer, Optional<String> name, Optional<Boolean> isProtected)
            implements Command {
        /** One that says both. */
        public ChangeSnapshot(VolumeId volume, long layer, String name, boolean isProtected) {
            this(volume, layer, Optional.of(name), Optional.of(isProtected));
        }
    }

    /** Deletes a snapshot that is not protected, and that no volume rests on. */
    record DeleteSnapshot(VolumeId volume, long layer) implements Command {}

    /**
     * Freezes the contents of a volume for tokens (ADR 15), if its access epoch is still this; the
     * result's value is the layer. Its owner has drained what it admitted, and holds the rest.
     *
     * @param key of {@link CopyPointRecord}
     */
    record TakeCopyPoint(VolumeId volume, long expectedAccessEpoch, CopyPointKey key)
            implements Command {}

    /**
     * A copy point's time is up: it is over, or forgotten if it was over.
     *
     * @param isOver whether it is over as yet
     */
    record EndCopyPoint(VolumeId volume, long layer, boolean isOver) implements Command {}

    /**
     * Makes a volume show what a snapshot of it has, also beyond its present end: it grows if the
     * snapshot is larger. What it showed before is kept by another snapshot. Its owner has drained
     * what it admitted, and holds the rest.
     *
     * @param safetyName of that other one
     */
    record RollBack(
            VolumeId volume, long expectedAccessEpoch, long layer, String safetyName, long millis)
            implements Command {}

    /**
     * Makes a volume read as zeros from end to end, by a new layer with nothing beneath it. Its
     * snapshots stay as they are. Its owner has drained what it admitted, and holds the rest.
     *
     * @param expectedLayer the present one, so that no copy of this does it again
     */
    record FormatVolume(VolumeId volume, long expectedAccessEpoch, long expectedLayer)
            implements Command {}

    /**
     * Makes a volume that shows a snapshot's contents until it is written; the result's value is
     * its id.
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

    /** Sets labels of a volume, and removes others. */
    record LabelVolume(VolumeId volume, SortedMap<String, String> labels, SortedSet<String> removed)
            implements Command {}

    /**
     * Shows a volume to every host; the result's value is the LUN.
     *
     * @param lun -1 for the lowest that is free at all of them
     */
    record MapToEveryHost(VolumeId volume, int lun) implements Command {}

    /** Shows a volume to mapped hosts only, of which there are none yet. */
    record UnmapFromEveryHost(VolumeId volume) implements Command {}

    /**
     * Puts a volume into the trash, if the access epoch is still this: no host sees it any more,
     * its data stays, for as long as the settings say now.
     *
     * @param millis since 1970, by the proposer's wall clock: for people
     */
    record TrashVolume(VolumeId volume, long expectedAccessEpoch, long millis) implements Command {}

    /**
     * Takes a volume out of the trash, under this name. Who saw it sees it again, if its LUN is
     * free there.
     */
    record RestoreVolume(VolumeId volume, String name) implements Command {}

    /**
     * Deletes a volume that is in the trash.
     *
     * @param expectedMillis since when it has been there, so that none goes that was restored
     */
    record PurgeVolume(VolumeId volume, long expectedMillis) implements Command {}

    /**
     * Time has passed for volumes in the trash. Those that are not as expected stay as they are.
     */
    record AgeTrash(List<Part> volumes) implements Command {
        /** Most volumes of one command. */
        public static final int VOLUMES_MAX = 1024;

        /**
         * A volume.
         *
         * @param expectedMillis as in {@link PurgeVolume}
         * @param expectedLeftMillis what was left of its time
         * @param leftMillis what is left of it now; less
         */
        public record Part(
                VolumeId volume, long expectedMillis, long expectedLeftMillis, long leftMillis) {}
    }

    /**
     * From here on only the import of a stream reads and writes a volume, if its access epoch is
     * still this.
     *
     * @param stream drawn when the stream was made
     * @param base the newest layer of the snapshot that the stream goes on from; 0 if the volume
     *     was made for it, and is to go if it is given up
     */
    record BeginImport(VolumeId volume, long expectedAccessEpoch, UUID stream, long base)
            implements Command {}

    /** How far an import is, as in {@link ImportRecord}; an older word changes nothing. */
    record NoteImport(VolumeId volume, UUID stream, boolean isChecked, long position)
            implements Command {}

    /**
     * All of the stream has come: the volume is everybody's again, and shows it.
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

    /** Gives an import up: nothing of it is left. */
    record CancelImport(VolumeId volume, long expectedAccessEpoch, UUID stream)
            implements Command {}

    /** Limits what hosts may ask of a volume; {@link QosLimits#NONE} takes its limits away. */
    record LimitVolume(VolumeId volume, QosLimits limits) implements Command {}

    /** Limits what hosts may ask of all volumes of a pool together. */
    record LimitPool(int pool, QosLimits limits) implements Command {}

    /** Makes a schedule of snapshots, or changes the one of that name. */
    record SetSchedule(SnapshotSchedule schedule) implements Command {}

    /** Deletes a schedule; the snapshots that it took stay. */
    record DeleteSchedule(String name) implements Command {}

    /**
     * A schedule has dealt with a point in time.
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
     * Changes a volume's reservations, as its owner at that access epoch sees fit. The result's
     * value is the code of the {@link io.ashlar.common.reservation.ReservationVerdict}; a verdict
     * other than DONE has changed nothing.
     */
    record ChangeReservations(VolumeId volume, long expectedAccessEpoch, ReservationChange change)
            implements Command {}

    /** Makes a host known. */
    record CreateHost(String host) implements Command {}

    /**
     * Takes a known host's secrets away: its logins need none any more. Sessions that stand are
     * left alone. Versions before cluster keys gave secrets by this, in clear.
     */
    record SetChap(String host, Optional<ChapSecrets> chap) implements Command {}

    /**
     * Gives a known host the secrets that its logins need from now on. Sessions that stand are left
     * alone.
     */
    record SealChap(String host, SealedChap chap) implements Command {}

    /**
     * The same secrets of a host, sealed with another key.
     *
     * @param expected as they are sealed now; nothing if they are in clear
     */
    record ResealChap(String host, Optional<SealedChap> expected, SealedChap chap)
            implements Command {}

    /**
     * Gives a known host a name by which it connects with NVMe, or takes it away. Connections by a
     * name that is taken away are closed.
     */
    record SetNqn(String host, String nqn, boolean isIts) implements Command {}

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

    /** Forgets a host that has no mappings, and its secrets. */
    record DeleteHost(String host) implements Command {}

    /**
     * Shows a volume to a known host; LUN -1 takes the lowest free one. The result's value is the
     * LUN.
     */
    record MapVolume(Mapping mapping) implements Command {}

    /** Takes a volume away from a host. */
    record UnmapVolume(String host, VolumeId volume) implements Command {}

    /** Makes a host group, with nobody in it and nothing mapped to it. */
    record CreateHostGroup(String group) implements Command {}

    /** Forgets a host group that has no mappings; its hosts stay. */
    record DeleteHostGroup(String group) implements Command {}

    /** Shows a known host all that is mapped to a group; no LUN or volume of it may be in use. */
    record JoinHostGroup(String group, String host) implements Command {}

    /** Takes away from a host what it sees through a group. */
    record LeaveHostGroup(String group, String host) implements Command {}

    /**
     * Shows a volume to every host of a group, now and later; LUN -1 takes the lowest that is free
     * at all of them. The result's value is the LUN.
     */
    record MapVolumeToGroup(String group, VolumeId volume, int lun) implements Command {}

    /** Takes a volume away from the hosts of a group. */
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
     * A change that somebody asked the administration interface for: done once for each key, and
     * told in the audit log. Its outcome is that of the change; a repeat has the first one's.
     */
    record Administer(AdminRequest request, Command change) implements Command {
        public Administer {
            Check.argument(
                    !(change instanceof Administer) && !(change instanceof ConcludeRequest),
                    "a request within a request");
        }

        @Override
        public int formatVersion() {
            return change.formatVersion();
        }
    }

    /**
     * A request of the administration interface has been done, and is answered. What no command did
     * gets its line in the audit log by this.
     *
     * @param status of HTTP, 200 to 299
     * @param answer for repeats; empty if it is too long to be kept, or if there is none
     */
    record ConcludeRequest(AdminRequest request, int status, String answer) implements Command {}
}
