package io.ashlar.metadata.volumes.rules;

import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.hosts.rules.HostRules;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Commands about volumes and their ownership (docs/dev/protocol.md, "One owner" and "Access
 * epochs").
 */
public final class VolumeRules {
    private static final byte[] IDENTITY_NAMESPACE =
            "ashlar-volume".getBytes(java.nio.charset.StandardCharsets.US_ASCII);

    private VolumeRules() {}

    public static Result apply(Step step, VolumeCommand command) {
        return switch (command) {
            case VolumeCommand.CreateVolume c -> create(step, c);
            case VolumeCommand.ResealVolumeKey c -> resealKey(step, c);
            case VolumeCommand.DeleteVolume c -> delete(step, c);
            case VolumeCommand.GrowVolume c -> grow(step, c);
            case VolumeCommand.ShrinkVolume c -> shrink(step, c);
            case VolumeCommand.HardenVolume c -> harden(step, c);
            case VolumeCommand.DeferVolumeDeletion c -> TrashRules.deferDeletion(step, c);
            case VolumeCommand.OpenLayer c -> SpanRules.openLayer(step, c);
            case VolumeCommand.JoinSpans c -> SpanRules.join(step, c);
            case VolumeCommand.BeginImport c -> ImportRules.begin(step, c);
            case VolumeCommand.NoteImport c -> ImportRules.note(step, c);
            case VolumeCommand.FinishImport c -> ImportRules.finish(step, c);
            case VolumeCommand.CancelImport c -> ImportRules.cancel(step, c);
            case VolumeCommand.RenameVolume c -> rename(step, c);
            case VolumeCommand.LabelVolume c -> LabelRules.label(step, c);
            case VolumeCommand.TrashVolume c -> TrashRules.trash(step, c);
            case VolumeCommand.RestoreVolume c -> TrashRules.restore(step, c);
            case VolumeCommand.PurgeVolume c -> TrashRules.purge(step, c);
            case VolumeCommand.AgeTrash c -> TrashRules.age(step, c);
            case VolumeCommand.PrioritizeVolume c -> QosRules.prioritize(step, c);
            case VolumeCommand.LimitVolume c -> QosRules.limitVolume(step, c);
            case VolumeCommand.TakeOwnership c -> takeOwnership(step, c);
            case VolumeCommand.MoveOwnership c -> moveOwnership(step, c);
            case VolumeCommand.ChangeReservations c -> ReservationCommands.change(step, c);
        };
    }

    /** Each option is a separate step, on which the replay of old logs depends. */
    static Result create(Step step, VolumeCommand.CreateVolume command) {
        if (!command.labels().isEmpty()) {
            return LabelRules.labelCreated(
                    step,
                    step.nested(command.withLabels(Collections.emptySortedMap())),
                    command.labels());
        }
        if (command.isForEveryHost()) {
            return HostRules.mapCreatedToEvery(
                    step, step.nested(command.withIsForEveryHost(false)));
        }
        if (command.durability() == Durability.REPLICATED) {
            return replicated(step.nested(command.withDurability(Durability.SYNC)));
        }
        ControlState state = step.state();
        String name = command.name();
        if (!state.isInitialized()) {
            throw Rejection.stale("the cluster has no identity yet; initialize it first");
        }
        Rejection.requireValid("volume " + Names.quoted(name) + ": ", geometryProblem(command));
        checkName(step, name);
        checkCount(step);
        Optional<Pool> pool = state.poolNamed(command.pool());
        if (pool.isEmpty()) {
            throw Rejection.notFound(
                    "there is no pool "
                            + Names.quoted(command.pool())
                            + "; create it, or name another");
        }
        if (command.base() < 0 || command.base() >= pool.get().striping().initial()) {
            throw Rejection.invalid(
                    "volume "
                            + name
                            + ": first placement group "
                            + command.base()
                            + " is not in 0.."
                            + (pool.get().striping().initial() - 1));
        }
        checkPlace(step, name, command.owner(), command.anyHostLun());
        VolumeId id = new VolumeId(state.nextVolumeId());
        VolumeRecord volume =
                new VolumeRecord(
                        id,
                        name,
                        pool.get().id(),
                        command.bytes(),
                        command.chunkBytes(),
                        command.logicalBlockBytes(),
                        command.base(),
                        VolumeLayers.FIRST,
                        identity(state.clusterId(), id),
                        command.owner(),
                        1,
                        step.index(),
                        null,
                        false,
                        command.anyHostLun(),
                        ReservationTable.EMPTY,
                        VolumeTraits.NONE,
                        command.key());
        return step.applied(state.withVolume(volume), id.value());
    }

    /** Sets replicated durability on a volume that was just created. */
    private static Result replicated(Result created) {
        VolumeRecord volume = created.state().volume(new VolumeId(created.value()));
        return created.with(
                created.state()
                        .withVolume(
                                volume.withTraits(
                                        volume.traits().withDurability(Durability.REPLICATED))));
    }

    static Result resealKey(Step step, VolumeCommand.ResealVolumeKey command) {
        VolumeRecord volume = step.volume(command.volume());
        if (!volume.key().equals(Optional.of(command.expected()))) {
            throw Rejection.stale(
                    "the key of volume "
                            + volume.name()
                            + " was re-encrypted by another request meanwhile");
        }
        return step.applied(volume.with(command.key()));
    }

    /** Checks that there can be one more volume. */
    public static void checkCount(Step step) {
        if (step.state().volumes().size() >= Limits.VOLUMES_MAX) {
            throw Rejection.invalid(
                    "the cluster has " + Limits.VOLUMES_MAX + " volumes already; delete one");
        }
    }

    /** Checks that a new volume can have that owner, and that LUN for every host. */
    public static void checkPlace(Step step, String name, ProcessId owner, int lun) {
        ControlState state = step.state();
        checkOwner(state, name, owner);
        NodeRecord node = state.nodes().get(owner.node());
        if (node != null && node.adminState() != NodeRecord.AdminState.ACTIVE) {
            throw Rejection.stale(
                    "volume " + name + ": " + node.id() + " is cordoned; choose another owner");
        }
        if (lun != -1) {
            String taken = HostRules.takenForAny(state, lun);
            if (taken != null) {
                throw Rejection.exists(
                        "volume " + name + ": " + taken + "; choose another LUN for it");
            }
        }
    }

    public static Result delete(Step step, VolumeCommand.DeleteVolume command) {
        ControlState state = step.state();
        VolumeRecord volume = step.volume(command.volume(), command.expectedAccessEpoch());
        LayerChecks.checkDeletable(step, volume);
        return step.applied(TrashRules.withoutMappings(state, volume).withoutVolume(volume.id()));
    }

    /** Hosts identify a volume by its identity, so they are not affected. */
    static Result rename(Step step, VolumeCommand.RenameVolume command) {
        VolumeRecord volume = step.liveVolume(command.volume());
        if (!volume.name().equals(command.expectedName())) {
            throw Rejection.stale(
                    "volume "
                            + command.expectedName()
                            + " is called "
                            + volume.name()
                            + " meanwhile; reload the state and try again");
        }
        if (volume.name().equals(command.name())) {
            return step.applied(step.state());
        }
        checkName(step, command.name());
        return step.applied(volume.withName(command.name()));
    }

    /** Checks that a volume can have a name. Trashed volumes do not keep their names reserved. */
    public static void checkName(Step step, String name) {
        if (!step.state().projects().admits(name)) {
            throw Rejection.invalid(
                    "volume "
                            + Names.quoted(name)
                            + ": that name is not allowed; "
                            + Names.NAME_RULE);
        }
        if (step.state().volumeNamed(name).isPresent()) {
            throw Rejection.exists("volume " + name + " exists already; choose another name");
        }
    }

    /**
     * Only grows: requests issued under the former size stay valid, so the owner need not drain
     * (docs/dev/protocol.md, "Sizes"), and no data is lost.
     */
    static Result grow(Step step, VolumeCommand.GrowVolume command) {
        VolumeRecord volume = step.volume(command.volume());
        String start = "volume " + volume.name() + ": ";
        if (!isSize(command.bytes())) {
            throw Rejection.invalid(start + sizeProblem(command.bytes()));
        }
        if (volume.bytes() != command.expectedBytes()) {
            throw Rejection.stale(
                    start
                            + "it has "
                            + volume.bytes()
                            + " bytes, not "
                            + command.expectedBytes()
                            + "; reload the state and try again");
        }
        if (command.bytes() < volume.bytes()) {
            throw Rejection.invalid(
                    start
                            + "it has "
                            + volume.bytes()
                            + " bytes, and does not shrink to "
                            + command.bytes()
                            + " by default; use --shrink if that is intended");
        }
        return step.applied(volume.withBytes(command.bytes()));
    }

    /**
     * Data beyond the new end stays in frozen layers, hidden from this volume. It therefore need
     * not be trimmed before the volume grows again, no late write can bring it back, and snapshots
     * and clones keep it (ADR 20).
     */
    static Result shrink(Step step, VolumeCommand.ShrinkVolume command) {
        VolumeRecord volume = step.liveVolume(command.volume(), command.expectedAccessEpoch());
        checkShrink(step, command, volume);
        VolumeLayers next =
                command.keep().isEmpty()
                        ? volume.layers().opened()
                        : volume.layers().frozen(command.keep(), volume.bytes(), command.millis());
        VolumeRecord smaller = volume.withBytes(command.bytes());
        return step.applied(
                smaller.withLayers(
                        next.onTopOf(smaller.within(volume.layers().layers(volume.id())))));
    }

    /**
     * Opens a new layer, so that no primary writes to it before it has seen this change (ADR 19).
     */
    static Result harden(Step step, VolumeCommand.HardenVolume command) {
        VolumeRecord volume = step.liveVolume(command.volume(), command.expectedAccessEpoch());
        if (volume.traits().durability() == Durability.SYNC) {
            throw Rejection.invalid(
                    "volume "
                            + volume.name()
                            + " has durability sync already; there is nothing to do");
        }
        Refusals.requireNoImport(step, volume);
        Refusals.requireNoMove(step, volume);
        return step.applied(
                volume.withLayers(volume.layers().opened())
                        .withTraits(volume.traits().withDurability(Durability.SYNC)));
    }

    private static void checkShrink(
            Step step, VolumeCommand.ShrinkVolume command, VolumeRecord volume) {
        String start = "volume " + volume.name() + ": ";
        if (!isSize(command.bytes())) {
            throw Rejection.invalid(start + sizeProblem(command.bytes()));
        }
        if (volume.bytes() != command.expectedBytes() || command.bytes() >= volume.bytes()) {
            throw Rejection.invalid(
                    start
                            + "it has "
                            + volume.bytes()
                            + " bytes, and does not shrink from "
                            + command.expectedBytes()
                            + " to "
                            + command.bytes()
                            + "; check it and try again");
        }
        if (!command.keep().isEmpty()) {
            LayerChecks.checkSnapshotName(command.keep());
        }
        Refusals.requireNoImport(step, volume);
        Refusals.requireNoMove(step, volume);
        if (!command.keep().isEmpty()) {
            LayerChecks.checkNewSnapshot(step, volume, command.keep(), 1);
        }
        LayerChecks.checkDepth(step, volume.name(), volume.layers().layers(volume.id()));
    }

    static Result takeOwnership(Step step, VolumeCommand.TakeOwnership command) {
        VolumeRecord volume = step.volume(command.volume(), command.expectedAccessEpoch());
        checkOwner(step.state(), volume.name(), command.owner());
        return step.applied(
                step.state().withVolume(volume.ownedBy(command.owner(), false, step.index())),
                volume.accessEpoch() + 1);
    }

    /** A handover by the owner itself, to an active node. */
    static Result moveOwnership(Step step, VolumeCommand.MoveOwnership command) {
        VolumeRecord volume = step.volume(command.volume(), command.expectedAccessEpoch());
        ProcessId heir = command.owner();
        if (!step.state().isRegistered(heir)) {
            throw notRegistered(volume.name(), heir);
        }
        NodeRecord node = step.state().nodes().get(heir.node());
        if (node == null || !node.takesVolumes()) {
            throw Rejection.stale(
                    "volume "
                            + volume.name()
                            + ": "
                            + heir.node()
                            + " is not accepting volumes; uncordon it, or choose another");
        }
        return step.applied(
                step.state().withVolume(volume.ownedBy(heir, true, step.index())),
                volume.accessEpoch() + 1);
    }

    private static @Nullable String geometryProblem(VolumeCommand.CreateVolume command) {
        String problem = labelProblem(command.name(), -1);
        if (problem != null) {
            return problem;
        }
        if (!isSize(command.bytes())) {
            return sizeProblem(command.bytes());
        }
        if (Integer.bitCount(command.chunkBytes()) != 1
                || command.chunkBytes() < Sizes.CHUNK_BYTES_MIN
                || command.chunkBytes() > Sizes.CHUNK_BYTES_MAX) {
            return "chunks of "
                    + command.chunkBytes()
                    + " bytes; use a power of two from "
                    + Sizes.CHUNK_BYTES_MIN
                    + " to "
                    + Sizes.CHUNK_BYTES_MAX;
        }
        if (command.logicalBlockBytes() != 512 && command.logicalBlockBytes() != 4096) {
            return "logical blocks of " + command.logicalBlockBytes() + " bytes; use 512 or 4096";
        }
        return labelProblem(command.name(), command.anyHostLun());
    }

    /** What is wrong with a new volume's name or LUN; null if nothing is. */
    public static @Nullable String labelProblem(String name, int lun) {
        if (!Projects.isWellFormed(name)) {
            return "that name is not allowed; " + Names.NAME_RULE;
        }
        if (lun < -1 || lun > Limits.LUN_MAX) {
            return "LUN "
                    + lun
                    + "; use 0 to "
                    + Limits.LUN_MAX
                    + ", or -1 to restrict it to mapped hosts";
        }
        return null;
    }

    public static boolean isSize(long bytes) {
        return bytes > 0 && bytes % Sizes.BLOCK_BYTES == 0 && bytes <= Limits.VOLUME_BYTES_MAX;
    }

    public static String sizeProblem(long bytes) {
        return bytes
                + " bytes; use a positive multiple of "
                + Sizes.BLOCK_BYTES
                + " up to "
                + Limits.VOLUME_BYTES_MAX;
    }

    /**
     * The identity that hosts see: permanent, the same on every node, and different in every
     * cluster (docs/dev/protocol.md, "Identity").
     */
    public static UUID identity(UUID clusterId, VolumeId id) {
        return UUID.nameUUIDFromBytes(
                ByteBuffer.allocate(IDENTITY_NAMESPACE.length + 24)
                        .put(IDENTITY_NAMESPACE)
                        .putLong(clusterId.getMostSignificantBits())
                        .putLong(clusterId.getLeastSignificantBits())
                        .putLong(id.value())
                        .array());
    }

    private static Rejection notRegistered(String volume, ProcessId owner) {
        return Rejection.stale(
                "volume "
                        + volume
                        + ": "
                        + owner
                        + " is not the registered process of its node; register it, or choose"
                        + " another owner");
    }

    private static void checkOwner(ControlState state, String volume, ProcessId owner) {
        if (!state.isRegistered(owner)) {
            throw notRegistered(volume, owner);
        }
        if (state.isWitness(owner.node())) {
            throw Rejection.invalid(
                    "volume "
                            + volume
                            + ": "
                            + owner.node()
                            + " is a witness; choose another owner");
        }
    }
}
