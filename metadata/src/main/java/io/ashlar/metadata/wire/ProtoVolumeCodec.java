package io.ashlar.metadata.wire;

import com.google.protobuf.ByteString;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.QosSettings;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import io.ashlar.metadata.wire.proto.Proto;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The messages of {@code control.proto} about clones, labels, spans, priorities and deferred
 * deletion.
 */
final class ProtoVolumeCodec {
    private ProtoVolumeCodec() {}

    static Proto.CreateLabeled toMessage(Command unlabeled, SortedMap<String, String> labels) {
        ByteBuf creation = Unpooled.buffer();
        try {
            CommandCodec.write(creation, unlabeled);
            return Proto.CreateLabeled.newBuilder()
                    .setCreation(ByteString.copyFrom(creation.nioBuffer()))
                    .addAllLabels(toMessages(labels))
                    .build();
        } finally {
            creation.release();
        }
    }

    static Command read(Proto.CreateLabeled message) {
        ByteBuf in = Unpooled.wrappedBuffer(message.getCreation().toByteArray());
        Command creation = CommandCodec.readNested(in);
        if (in.isReadable()) {
            throw new WireFormatException(in.readableBytes() + " bytes after a nested command");
        }
        SortedMap<String, String> labels = labels(message.getLabelsList());
        return creation instanceof VolumeCommand.CreateVolume volume && volume.labels().isEmpty()
                ? volume.labeled(labels)
                : new SnapshotCommand.CreateLabeled(creation, labels);
    }

    static Proto.CreateClone toMessage(SnapshotCommand.CreateClone command) {
        return Proto.CreateClone.newBuilder()
                .setName(command.name())
                .setSource(command.source().value())
                .setLayer(command.layer())
                .setExpectedAccessEpoch(command.expectedAccessEpoch())
                .setOrigin(toMessage(command.origin()))
                .setBytes(command.bytes())
                .setOwnerNode(command.owner().node().value())
                .setOwnerIncarnation(command.owner().incarnation())
                .setLun(command.lun())
                .setIsForEveryHost(command.isForEveryHost())
                .addAllLabels(toMessages(command.labels()))
                .build();
    }

    static Command read(Proto.CreateClone message) {
        return new SnapshotCommand.CreateClone(
                message.getName(),
                new VolumeId(message.getSource()),
                message.getLayer(),
                message.getExpectedAccessEpoch(),
                uuid(message.getOrigin()),
                message.getBytes(),
                new ProcessId(new NodeId(message.getOwnerNode()), message.getOwnerIncarnation()),
                message.getLun(),
                message.getIsForEveryHost(),
                labels(message.getLabelsList()));
    }

    static Proto.LabelSnapshot toMessage(SnapshotCommand.LabelSnapshot command) {
        return Proto.LabelSnapshot.newBuilder()
                .setVolume(command.volume().value())
                .setLayer(command.layer())
                .addAllLabels(toMessages(command.labels()))
                .addAllRemoved(command.removed())
                .build();
    }

    static Command read(Proto.LabelSnapshot message) {
        return new SnapshotCommand.LabelSnapshot(
                new VolumeId(message.getVolume()),
                message.getLayer(),
                labels(message.getLabelsList()),
                new TreeSet<>(message.getRemovedList()));
    }

    static Proto.JoinSpans toMessage(VolumeCommand.JoinSpans command) {
        Proto.JoinSpans.Builder message =
                Proto.JoinSpans.newBuilder()
                        .setVolume(command.volume().value())
                        .setPool(command.pool())
                        .setGroups(command.groups());
        for (LayerSpan vacancy : command.vacancies()) {
            message.addVacanciesBuilder()
                    .setFirst(vacancy.first())
                    .setLast(vacancy.last())
                    .setEndChunk(vacancy.endChunk())
                    .setEndBlock(vacancy.endBlock());
        }
        return message.build();
    }

    static Command read(Proto.JoinSpans message) {
        VolumeId volume = new VolumeId(message.getVolume());
        List<LayerSpan> vacancies = new ArrayList<>();
        for (Proto.Vacancy each : message.getVacanciesList()) {
            vacancies.add(
                    new LayerSpan(
                            volume,
                            each.getFirst(),
                            each.getLast(),
                            each.getEndChunk(),
                            each.getEndBlock()));
        }
        return new VolumeCommand.JoinSpans(
                volume, message.getPool(), message.getGroups(), vacancies);
    }

    static List<Proto.VolumeExtras> extras(ControlState state) {
        List<Proto.VolumeExtras> all = new ArrayList<>();
        for (VolumeRecord volume : state.volumes().values()) {
            Proto.VolumeExtras.Builder extras = Proto.VolumeExtras.newBuilder();
            volume.traits().origin().ifPresent(origin -> extras.setOrigin(toMessage(origin)));
            for (SnapshotRecord snapshot : volume.layers().snapshots().values()) {
                if (!snapshot.labels().isEmpty()) {
                    extras.addSnapshotsBuilder()
                            .setLayer(snapshot.layer())
                            .addAllLabels(toMessages(snapshot.labels()));
                }
            }
            if (extras.hasOrigin() || extras.getSnapshotsCount() > 0 || volume.isDeleted()) {
                all.add(
                        extras.setVolume(volume.id().value())
                                .setIsDeleted(volume.isDeleted())
                                .build());
            }
        }
        return all;
    }

    static ControlState withExtras(ControlState state, List<Proto.VolumeExtras> all) {
        List<VolumeRecord> changed = new ArrayList<>();
        for (Proto.VolumeExtras extras : all) {
            VolumeRecord volume = state.volumes().get(new VolumeId(extras.getVolume()));
            if (volume == null || (extras.getIsDeleted() && !volume.isTrashed())) {
                throw new WireFormatException("attributes of volume " + extras.getVolume());
            }
            VolumeTraits traits = volume.traits();
            if (extras.hasOrigin()) {
                traits = traits.withOrigin(Optional.of(uuid(extras.getOrigin())));
            }
            VolumeLayers layers = volume.layers();
            for (Proto.SnapshotLabels labeled : extras.getSnapshotsList()) {
                SnapshotRecord snapshot = layers.snapshots().get(labeled.getLayer());
                if (snapshot == null) {
                    throw new WireFormatException("labels of a missing snapshot");
                }
                layers = layers.changed(snapshot.withLabels(labels(labeled.getLabelsList())));
            }
            changed.add(
                    volume.with(layers).with(extras.getIsDeleted() ? traits.deleted() : traits));
        }
        return state.withVolumes(changed);
    }

    static List<Proto.Label> toMessages(SortedMap<String, String> labels) {
        return labels.entrySet().stream()
                .map(label ->
                        Proto.Label.newBuilder()
                                .setKey(label.getKey())
                                .setValue(label.getValue())
                                .build())
                .toList();
    }

    static SortedMap<String, String> labels(List<Proto.Label> messages) {
        TreeMap<String, String> labels = new TreeMap<>();
        messages.forEach(label -> labels.put(label.getKey(), label.getValue()));
        return labels;
    }

    static Proto.Uuid toMessage(UUID id) {
        return Proto.Uuid.newBuilder()
                .setHigh(id.getMostSignificantBits())
                .setLow(id.getLeastSignificantBits())
                .build();
    }

    static UUID uuid(Proto.Uuid message) {
        return new UUID(message.getHigh(), message.getLow());
    }

    static Proto.VolumePriority toMessage(VolumeId volume, VolumePriority priority) {
        return Proto.VolumePriority.newBuilder()
                .setVolume(volume.value())
                .setWeight(priority.weight())
                .setReservedIops(priority.reservedIops())
                .build();
    }

    static VolumeCommand.PrioritizeVolume read(Proto.VolumePriority message) {
        return new VolumeCommand.PrioritizeVolume(
                new VolumeId(message.getVolume()),
                new VolumePriority(message.getWeight(), message.getReservedIops()));
    }

    static void writePriorities(Proto.State.Builder message, QosSettings qos) {
        qos.priorities()
                .forEach((volume, priority) ->
                        message.addVolumePriorities(toMessage(volume, priority)));
        qos.latencyTargets()
                .forEach((pool, micros) ->
                        message.addPoolLatenciesBuilder().setPool(pool).setMicros(micros));
    }

    static QosSettings withPriorities(QosSettings qos, Proto.State message) {
        for (Proto.VolumePriority entry : message.getVolumePrioritiesList()) {
            VolumeCommand.PrioritizeVolume read = read(entry);
            qos = qos.with(read.volume(), read.priority());
        }
        for (Proto.PoolLatency entry : message.getPoolLatenciesList()) {
            qos = qos.withLatencyTarget(entry.getPool(), entry.getMicros());
        }
        return qos;
    }
}
