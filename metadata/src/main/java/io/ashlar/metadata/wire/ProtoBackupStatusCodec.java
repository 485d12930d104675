package io.ashlar.metadata.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupTask;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The messages of {@code control.proto} about the progress of a backup policy. */
final class ProtoBackupStatusCodec {
    private ProtoBackupStatusCodec() {}

    static Proto.SetBackupStatus.Builder toMessage(BackupCommand.SetBackupStatus command) {
        return Proto.SetBackupStatus.newBuilder()
                .setPolicy(command.policy())
                .setExpectedRevision(command.expectedRevision())
                .setStatus(toMessage(command.status()));
    }

    static BackupCommand.SetBackupStatus read(Proto.SetBackupStatus message) {
        return new BackupCommand.SetBackupStatus(
                message.getPolicy(), message.getExpectedRevision(), read(message.getStatus()));
    }

    static Proto.BeginBackup.Builder toMessage(BackupCommand.BeginBackup command) {
        return Proto.BeginBackup.newBuilder()
                .setChange(toMessage(command.change()))
                .setSnapshots(NestedCommands.write(command.snapshots()));
    }

    static Command read(Proto.BeginBackup message) {
        if (NestedCommands.read(message.getSnapshots())
                instanceof SnapshotCommand.TakeSnapshots snapshots) {
            return new BackupCommand.BeginBackup(read(message.getChange()), snapshots);
        }
        throw new WireFormatException("a backup without snapshots");
    }

    static Proto.BackupStatus.Builder toMessage(BackupStatus status) {
        var message =
                Proto.BackupStatus.newBuilder()
                        .setSeries(ProtoVolumeCodec.toMessage(status.series()))
                        .setSinceMillis(status.sinceMillis())
                        .setNextRun(status.nextRun())
                        .setDueMillis(status.dueMillis())
                        .setIsRequested(status.isRequested())
                        .setIsVerifying(status.verification().isOpen())
                        .setVerifyCursor(status.verification().cursor())
                        .setVerifiedMillis(status.verification().doneMillis())
                        .setError(status.error())
                        .addAllDamagedRuns(status.damagedRuns())
                        .setRepositoryBytes(status.repositoryBytes())
                        .addAllRetainedRuns(status.ledger().retainedRuns())
                        .addAllLostBackups(status.ledger().lostBackups())
                        .setUnreadable(status.ledger().unreadable())
                        .setIsDeletionDenied(status.ledger().isDeletionDenied())
                        .addAllExtraMillis(status.ledger().extraMillis());
        status.task().ifPresent(task -> message.setTask(toMessage(task)));
        status.running().ifPresent(run -> message.setRunning(toMessage(run)));
        status.last().ifPresent(run -> message.setLast(toMessage(run)));
        return message;
    }

    static BackupStatus read(Proto.BackupStatus message) {
        return new BackupStatus(
                ProtoVolumeCodec.uuid(message.getSeries()),
                message.getSinceMillis(),
                message.getNextRun(),
                message.getDueMillis(),
                message.getIsRequested(),
                message.hasTask() ? Optional.of(read(message.getTask())) : Optional.empty(),
                message.hasRunning() ? Optional.of(read(message.getRunning())) : Optional.empty(),
                message.hasLast() ? Optional.of(read(message.getLast())) : Optional.empty(),
                new BackupStatus.Verification(
                        message.getIsVerifying(),
                        message.getVerifyCursor(),
                        message.getVerifiedMillis()),
                message.getError(),
                Collections.unmodifiableSortedSet(new TreeSet<>(message.getDamagedRunsList())),
                message.getRepositoryBytes(),
                new BackupStatus.Ledger(
                        Collections.unmodifiableSortedSet(
                                new TreeSet<>(message.getRetainedRunsList())),
                        Collections.unmodifiableSortedSet(
                                new TreeSet<>(message.getLostBackupsList())),
                        message.getUnreadable(),
                        message.getIsDeletionDenied(),
                        Collections.unmodifiableSortedSet(
                                new TreeSet<>(message.getExtraMillisList()))));
    }

    private static Proto.BackupTask.Builder toMessage(BackupTask task) {
        return Proto.BackupTask.newBuilder()
                .setId(task.id())
                .setKind(task.kind().ordinal())
                .setNode(task.worker().node().value())
                .setIncarnation(task.worker().incarnation())
                .setFailures(task.failures())
                .setIsFailed(task.isFailed())
                .setDoneBytes(task.doneBytes())
                .setTotalBytes(task.totalBytes());
    }

    private static BackupTask read(Proto.BackupTask message) {
        BackupTask.Kind[] kinds = BackupTask.Kind.values();
        if (message.getKind() < 0 || message.getKind() >= kinds.length) {
            throw new WireFormatException("a backup task of kind " + message.getKind());
        }
        return new BackupTask(
                message.getId(),
                kinds[message.getKind()],
                new ProcessId(new NodeId(message.getNode()), message.getIncarnation()),
                message.getFailures(),
                message.getIsFailed(),
                message.getDoneBytes(),
                message.getTotalBytes());
    }

    private static Proto.BackupRun.Builder toMessage(BackupRun run) {
        var message =
                Proto.BackupRun.newBuilder()
                        .setNumber(run.number())
                        .setMillis(run.millis())
                        .setObject(run.object())
                        .setReadBytes(run.readBytes())
                        .setStoredBytes(run.storedBytes());
        run.layers()
                .forEach((volume, layer) ->
                        message.addLayersBuilder().setVolume(volume.value()).setLayer(layer));
        return message;
    }

    private static BackupRun read(Proto.BackupRun message) {
        SortedMap<VolumeId, Long> layers = new TreeMap<>();
        message.getLayersList()
                .forEach(each -> layers.put(new VolumeId(each.getVolume()), each.getLayer()));
        return new BackupRun(
                message.getNumber(),
                message.getMillis(),
                Collections.unmodifiableSortedMap(layers),
                message.getObject(),
                message.getReadBytes(),
                message.getStoredBytes());
    }
}
