package io.ashlar.metadata.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.MappingMode;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The messages of {@code control.proto} about the modes of mappings, fenced hosts and freed LUNs.
 */
final class ProtoMappingCodec {
    private ProtoMappingCodec() {}

    static Proto.MapWithMode toMessage(HostCommand.MapWithMode command) {
        var message =
                Proto.MapWithMode.newBuilder()
                        .setVolume(command.volume().value())
                        .setLun(command.lun())
                        .setIsReadOnly(command.mode().isReadOnly())
                        .setIsExclusive(command.mode().isExclusive())
                        .setAvoidsFreedLuns(command.avoidsFreedLuns());
        return switch (command.target().kind()) {
            case HOST -> message.setHost(command.target().name()).build();
            case GROUP -> message.setGroup(command.target().name()).build();
            case ANY_HOST -> message.build();
        };
    }

    static HostCommand.MapWithMode read(Proto.MapWithMode message) {
        MappingTarget target =
                switch (message.getTargetCase()) {
                    case HOST -> MappingTarget.host(message.getHost());
                    case GROUP -> MappingTarget.group(message.getGroup());
                    case TARGET_NOT_SET -> MappingTarget.ANY_HOST;
                };
        return new HostCommand.MapWithMode(
                target,
                new VolumeId(message.getVolume()),
                message.getLun(),
                new MappingMode(message.getIsReadOnly(), message.getIsExclusive()),
                message.getAvoidsFreedLuns());
    }

    static Proto.MapSnapshot toMessage(SnapshotCommand.MapSnapshot command) {
        return Proto.MapSnapshot.newBuilder()
                .setMapping(toMessage(command.mapping()))
                .setLayer(command.layer())
                .setOwner(command.owner().node().value())
                .setIncarnation(command.owner().incarnation())
                .build();
    }

    static Command read(Proto.MapSnapshot message) {
        return new SnapshotCommand.MapSnapshot(
                read(message.getMapping()),
                message.getLayer(),
                new ProcessId(new NodeId(message.getOwner()), message.getIncarnation()));
    }

    static void write(Proto.State.Builder message, MappingBook book) {
        book.snapshotViews()
                .forEach((view, source) ->
                        message.addSnapshotViewsBuilder()
                                .setView(view.value())
                                .setVolume(source.volume().value())
                                .setLayer(source.layer()));
        book.modes()
                .forEach((volume, entries) ->
                        entries.forEach((target, entry) ->
                                message.addMappingModes(
                                        toMessage(
                                                new HostCommand.MapWithMode(
                                                        target,
                                                        volume,
                                                        entry.lun(),
                                                        entry.mode(),
                                                        false)))));
        message.addAllFencedHosts(book.fencedHosts());
        book.freedLuns()
                .forEach((host, luns) ->
                        message.addFreedLunsBuilder().setHost(host).addAllLuns(luns));
    }

    static MappingBook read(Proto.State message) {
        SortedMap<VolumeId, SortedMap<MappingTarget, MappingBook.Entry>> modes = new TreeMap<>();
        for (Proto.MapWithMode each : message.getMappingModesList()) {
            HostCommand.MapWithMode mapping = read(each);
            modes.computeIfAbsent(mapping.volume(), _ -> new TreeMap<>())
                    .put(mapping.target(), new MappingBook.Entry(mapping.lun(), mapping.mode()));
        }
        modes.replaceAll((_, entries) -> Collections.unmodifiableSortedMap(entries));
        SortedMap<String, List<Integer>> freed = new TreeMap<>();
        for (Proto.FreedLuns each : message.getFreedLunsList()) {
            if (each.getLunsList().stream().anyMatch(lun -> lun < 0 || lun > Limits.LUN_MAX)) {
                throw new WireFormatException("a freed LUN is out of range");
            }
            freed.put(each.getHost(), List.copyOf(each.getLunsList()));
        }
        SortedMap<VolumeId, MappingBook.Source> views = new TreeMap<>();
        for (Proto.SnapshotView each : message.getSnapshotViewsList()) {
            views.put(
                    new VolumeId(each.getView()),
                    new MappingBook.Source(new VolumeId(each.getVolume()), each.getLayer()));
        }
        return MappingBook.EMPTY
                .withSnapshotViews(views)
                .withModes(modes)
                .withFencedHosts(new TreeSet<>(message.getFencedHostsList()))
                .withFreedLuns(freed);
    }
}
