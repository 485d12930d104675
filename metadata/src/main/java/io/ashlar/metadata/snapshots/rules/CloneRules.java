package io.ashlar.metadata.snapshots.rules;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.metadata.hosts.rules.HostRules;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import io.ashlar.metadata.volumes.rules.LabelRules;
import io.ashlar.metadata.volumes.rules.LayerChecks;
import io.ashlar.metadata.volumes.rules.VolumeRules;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Commands that create clones. A clone is writable immediately, and has its source's pool, chunk
 * size and groups.
 */
public final class CloneRules {
    /** The properties of a new clone that do not come from its source. */
    private record Draft(String name, ProcessId owner, int lun, Optional<UUID> origin) {}

    private CloneRules() {}

    public static Result clone(Step step, SnapshotCommand.CloneVolume command) {
        VolumeRecord source = step.volume(command.source());
        if (source.isInTrash()) {
            throw deleted(source);
        }
        Draft draft = new Draft(command.name(), command.owner(), command.lun(), Optional.empty());
        return ofSnapshot(step, draft, source, command.layer(), 0);
    }

    public static Result clone(Step step, SnapshotCommand.CreateClone command) {
        VolumeRecord source = step.volume(command.source());
        if (command.layer() == 0 ? source.isTrashed() : source.isInTrash()) {
            throw deleted(source);
        }
        Draft draft =
                new Draft(
                        command.name(),
                        command.owner(),
                        command.lun(),
                        Optional.of(command.origin()));
        Result created =
                command.layer() == 0
                        ? ofVolume(step, draft, source, command)
                        : ofSnapshot(step, draft, source, command.layer(), command.bytes());
        if (command.isForEveryHost()) {
            created = HostRules.mapCreatedToEvery(step, created);
        }
        return LabelRules.labelCreated(step, created, command.labels());
    }

    private static Rejection deleted(VolumeRecord source) {
        return Rejection.stale(
                "volume " + source.name() + " was deleted meanwhile; restore it first");
    }

    private static Result ofSnapshot(
            Step step, Draft draft, VolumeRecord source, long layer, long bytes) {
        SnapshotRecord snapshot = LayerChecks.snapshot(source, layer);
        return create(step, draft, source, snapshot.layers(source.id()), snapshot.bytes(), bytes);
    }

    /** Freezes the source's newest layer without a snapshot; its owner holds I/O meanwhile. */
    private static Result ofVolume(
            Step step, Draft draft, VolumeRecord source, SnapshotCommand.CreateClone command) {
        Refusals.requireEpoch(source, command.expectedAccessEpoch());
        Refusals.requireNoImport(step, source);
        List<LayerSpan> spans = source.layers().layers(source.id());
        Result created = create(step, draft, source, spans, source.bytes(), command.bytes());
        return created.with(
                created.state().withVolume(source.withLayers(source.layers().opened())));
    }

    /**
     * @param wantedBytes 0 for {@code sourceBytes}
     */
    private static Result create(
            Step step,
            Draft draft,
            VolumeRecord source,
            List<LayerSpan> spans,
            long sourceBytes,
            long wantedBytes) {
        long bytes = wantedBytes == 0 ? sourceBytes : wantedBytes;
        String problem = VolumeRules.labelProblem(draft.name(), draft.lun());
        if (problem == null && !VolumeRules.isSize(bytes)) {
            problem = VolumeRules.sizeProblem(bytes);
        }
        if (problem == null && bytes < sourceBytes) {
            problem = bytes + " bytes; use at least the " + sourceBytes + " bytes of its source";
        }
        Rejection.requireValid("volume " + Names.quoted(draft.name()) + ": ", problem);
        VolumeRules.checkName(step, draft.name());
        Refusals.requireNoMove(step, source);
        VolumeRules.checkCount(step);
        VolumeRules.checkPlace(step, draft.name(), draft.owner(), draft.lun());
        LayerChecks.checkDepth(step, draft.name(), spans);
        ControlState state = step.state();
        VolumeId id = new VolumeId(state.nextVolumeId());
        VolumeRecord clone =
                new VolumeRecord(
                        id,
                        draft.name(),
                        source.pool(),
                        bytes,
                        source.chunkBytes(),
                        source.logicalBlockBytes(),
                        source.base(),
                        VolumeLayers.over(spans),
                        VolumeRules.identity(state.clusterId(), id),
                        draft.owner(),
                        1,
                        step.index(),
                        null,
                        false,
                        draft.lun(),
                        ReservationTable.EMPTY,
                        VolumeTraits.NONE
                                .withDurability(source.traits().durability())
                                .withOrigin(draft.origin()),
                        source.key());
        return step.applied(state.withVolume(clone), id.value());
    }
}
