package io.ashlar.metadata.wire;

import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.RestartPoints;
import io.ashlar.metadata.cluster.ScrubMark;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The commands and state of {@code control.proto} with the groups' scrub progress and restart
 * points.
 */
final class ProtoGroupCodec {
    private ProtoGroupCodec() {}

    static List<Proto.ScrubMark> toMessages(SortedMap<PgId, ScrubMark> marks) {
        return marks.entrySet().stream().map(e -> toMessage(e.getKey(), e.getValue())).toList();
    }

    private static Proto.ScrubMark toMessage(PgId pg, ScrubMark mark) {
        Proto.ScrubMark.Builder message =
                Proto.ScrubMark.newBuilder()
                        .setPool(pg.pool())
                        .setGroup(pg.index())
                        .setSinceMillis(mark.sinceMillis())
                        .setLightMillis(mark.lightMillis())
                        .setDeepMillis(mark.deepMillis())
                        .setLightPasses(mark.lightPasses());
        mark.deepCursor()
                .ifPresent(chunk ->
                        message.setCursorVolume(chunk.volume().value())
                                .setCursorLayer(chunk.layer())
                                .setCursorIndex(chunk.index()));
        return message.build();
    }

    static SortedMap<PgId, ScrubMark> read(List<Proto.ScrubMark> messages) {
        TreeMap<PgId, ScrubMark> marks = new TreeMap<>();
        for (Proto.ScrubMark message : messages) {
            marks.put(
                    new PgId(message.getPool(), message.getGroup()),
                    new ScrubMark(
                            message.getSinceMillis(),
                            message.getLightMillis(),
                            message.getDeepMillis(),
                            message.getLightPasses(),
                            cursor(message)));
        }
        return marks;
    }

    private static Optional<ChunkId> cursor(Proto.ScrubMark message) {
        return message.getCursorVolume() == 0
                ? Optional.empty()
                : Optional.of(
                        new ChunkId(
                                new VolumeId(message.getCursorVolume()),
                                message.getCursorLayer(),
                                message.getCursorIndex()));
    }

    static Proto.ResumeGroup toMessage(ClusterCommand.ResumeGroup command) {
        return Proto.ResumeGroup.newBuilder()
                .setChange(NestedCommands.write(command.change()))
                .setLastEpoch(command.lastEpoch())
                .setLastSequence(command.lastSequence())
                .build();
    }

    static Command read(Proto.ResumeGroup message) {
        return new ClusterCommand.ResumeGroup(
                NestedCommands.read(message.getChange(), ClusterCommand.ReconfigureGroup.class),
                message.getLastEpoch(),
                message.getLastSequence());
    }

    static Proto.DemotePrimary toMessage(ClusterCommand.DemotePrimary command) {
        Proto.DemotePrimary.Builder message =
                Proto.DemotePrimary.newBuilder()
                        .setPool(command.pg().pool())
                        .setGroup(command.pg().index())
                        .setExpectedEpoch(command.expectedEpoch())
                        .setNode(command.proposer().node().value())
                        .setIncarnation(command.proposer().incarnation());
        command.restartPoint()
                .ifPresent(end ->
                        message.getRestartPointBuilder()
                                .setEpoch(end.epoch())
                                .setSequence(end.sequence()));
        return message.build();
    }

    static Command read(Proto.DemotePrimary message) {
        Proto.LogEnd end = message.getRestartPoint();
        return new ClusterCommand.DemotePrimary(
                new PgId(message.getPool(), message.getGroup()),
                message.getExpectedEpoch(),
                new ProcessId(new NodeId(message.getNode()), message.getIncarnation()),
                message.hasRestartPoint()
                        ? Optional.of(
                                new ClusterCommand.DemotePrimary.LogEnd(
                                        end.getEpoch(), end.getSequence()))
                        : Optional.empty());
    }

    static void write(Proto.State.Builder message, ControlState state) {
        for (PgConfig group : state.placementGroups().values()) {
            if (!group.restarts().equals(RestartPoints.NONE)) {
                write(message.addRestartPointsBuilder(), group);
            }
        }
    }

    private static void write(Proto.RestartPoints.Builder message, PgConfig group) {
        message.setPool(group.id().pool())
                .setGroup(group.id().index())
                .setSinceEpoch(group.restarts().sinceEpoch());
        for (RestartPoints.Point point : group.restarts().points()) {
            message.addPointsBuilder()
                    .setFromEpoch(point.fromEpoch())
                    .setToEpoch(point.toEpoch())
                    .setSequence(point.sequence());
        }
    }

    static ControlState read(Proto.State message, ControlState state) {
        List<PgConfig> groups = new ArrayList<>();
        for (Proto.RestartPoints each : message.getRestartPointsList()) {
            PgId id = new PgId(each.getPool(), each.getGroup());
            PgConfig group = state.placementGroups().get(id);
            if (group == null || each.getPointsCount() > RestartPoints.POINTS_MAX) {
                throw new WireFormatException("invalid restart points of placement group " + id);
            }
            groups.add(group.with(restarts(each)));
        }
        return state.withGroups(groups);
    }

    private static RestartPoints restarts(Proto.RestartPoints message) {
        return new RestartPoints(
                message.getSinceEpoch(),
                message.getPointsList().stream()
                        .map(each ->
                                new RestartPoints.Point(
                                        each.getFromEpoch(), each.getToEpoch(), each.getSequence()))
                        .toList());
    }
}
