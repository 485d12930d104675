package io.ashlar.metadata.wire.legacy;

import io.ashlar.common.Build;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.reservation.ReservationCodec;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Commands, as one byte of kind and the fields in the order of the record. Part of the body of
 * {@code EntryCodec}, whose version covers it.
 */
public final class CommandCodec {
    private static final int INITIALIZE_CLUSTER = 1;
    private static final int REGISTER_NODE = 2;
    private static final int SET_ADMIN_STATE = 3;
    private static final int CREATE_POOL = 4;
    private static final int RECONFIGURE_GROUP = 5;
    private static final int RETARGET_GROUP = 6;
    private static final int CREATE_VOLUME = 7;
    private static final int DELETE_VOLUME = 8;
    private static final int TAKE_OWNERSHIP = 9;
    private static final int CREATE_HOST = 10;
    private static final int DELETE_HOST = 11;
    private static final int MAP_VOLUME = 12;
    private static final int UNMAP_VOLUME = 13;
    private static final int REMOVE_NODE = 14;
    private static final int MOVE_OWNERSHIP = 15;
    private static final int START_JOB = 16;
    private static final int CHANGE_JOB = 17;
    private static final int ADVANCE_JOB = 18;
    private static final int FINISH_GROUP = 19;
    private static final int CHANGE_SETTINGS = 20;
    private static final int SET_NODE = 24;
    private static final int REPLACE_NODE = 25;

    /** With explicit ALUA in the expected or the new settings; unknown to older versions. */
    private static final int CHANGE_SETTINGS_AND_ALUA = 26;

    private static final int GROW_VOLUME = 28;
    private static final int SET_CHAP = 30;
    private static final int CHANGE_RESERVATIONS = 31;
    private static final int CREATE_HOST_GROUP = 32;
    private static final int DELETE_HOST_GROUP = 33;
    private static final int JOIN_HOST_GROUP = 34;
    private static final int LEAVE_HOST_GROUP = 35;
    private static final int MAP_VOLUME_TO_GROUP = 36;
    private static final int UNMAP_VOLUME_FROM_GROUP = 37;
    private static final int ADMINISTER = 55;
    private static final int CONCLUDE_REQUEST = 56;
    private static final int RENAME_VOLUME = 57;
    private static final int LABEL_VOLUME = 58;
    private static final int TRASH_VOLUME = 59;
    private static final int RESTORE_VOLUME = 60;
    private static final int PURGE_VOLUME = 61;

    /** With a non-default trash time in the expected or the new settings. */
    private static final int CHANGE_SETTINGS_AND_TRASH = 62;

    private static final int TAKE_SNAPSHOTS = 40;
    private static final int CHANGE_SNAPSHOT = 41;
    private static final int DELETE_SNAPSHOT = 42;
    private static final int ROLL_BACK = 43;
    private static final int CLONE_VOLUME = 44;

    private static final int FORMAT_VOLUME = 63;

    private static final int LIMIT_VOLUME = 50;
    private static final int LIMIT_POOL = 51;
    private static final int SET_SCHEDULE = 52;
    private static final int DELETE_SCHEDULE = 53;
    private static final int NOTE_SCHEDULE = 54;

    private static final int TAKE_COPY_POINT = 65;
    private static final int END_COPY_POINT = 66;
    private static final int BEGIN_IMPORT = 70;
    private static final int NOTE_IMPORT = 71;
    private static final int FINISH_IMPORT = 72;
    private static final int CANCEL_IMPORT = 73;

    private static final int SEAL_CHAP = 80;
    private static final int RESEAL_CHAP = 81;
    private static final int CREATE_ENCRYPTED_VOLUME = 82;
    private static final int RESEAL_VOLUME_KEY = 83;

    private static final int SHRINK_VOLUME = 86;

    /** Like {@link #TAKE_COPY_POINT} with a sealed key, which older versions do not know. */
    private static final int TAKE_SEALED_COPY_POINT = 87;

    private static final int CREATE_REPLICATED_VOLUME = 88;

    private static final int FREEZE_FOR_MOVE = 90;
    private static final int FINISH_LAYER = 91;

    /** Like {@link #CREATE_POOL} with a compression, which older versions do not know. */
    private static final int CREATE_COMPRESSED_POOL = 92;

    private static final int COMPRESS_POOL = 93;

    private static final int DELETE_POOL = 94;

    private static final int HARDEN_VOLUME = 95;

    private static final int AGE_TRASH = 96;

    /** Like {@link #CHANGE_SNAPSHOT} with optional fields; unknown to older versions. */
    private static final int CHANGE_PART_OF_SNAPSHOT = 97;

    private static final int MAP_TO_EVERY_HOST = 98;
    private static final int UNMAP_FROM_EVERY_HOST = 99;
    private static final int RETURN_NODE = 100;

    /** With an NVMe address; unknown to older versions. */
    private static final int REGISTER_NODE_WITH_NVME = 101;

    private static final int RETURN_NODE_WITH_NVME = 102;

    private static final int SET_NQN = 103;
    private static final int CREATE_FOR_EVERY_HOST = 104;
    private static final int CREATE_TOKEN = 105;
    private static final int REVOKE_TOKEN = 106;
    private static final int SET_NODE_KEY = 107;

    /** As {@link #ADMINISTER} and {@link #CONCLUDE_REQUEST}, with a token's name in front. */
    private static final int ADMINISTER_WITH_TOKEN = 108;

    private static final int CONCLUDE_WITH_TOKEN = 109;
    private static final int REGISTER_NODE_WITH_PORTALS = 110;
    private static final int RETURN_NODE_WITH_PORTALS = 111;
    private static final int SET_NVME_KEYS = 112;
    private static final int CLAIM_CONTROLLER_RANGE = 113;
    private static final int MUTE_HEALTH = 114;
    private static final int RELEASE_VOLUMES = 120;
    private static final int FINISH_RECOVERY = 121;

    /** Carries every later command. */
    private static final int PROTOBUF = 122;

    /** These two never change: a build must read them to learn that it is too old. */
    private static final int ANNOUNCE = 115;

    private static final int FINALIZE_UPGRADE = 116;

    private static final int PAUSE = 1;
    private static final int RESUME = 2;
    private static final int CANCEL = 3;

    private static final int REMOVE = 1;
    private static final int ADD = 2;
    private static final int PETITION = 3;
    private static final int LEAD = 4;
    private static final int HAND_OVER = 5;
    private static final int LEAD_ALONE = 6;

    private static final int PLACEMENT_BYTES_MIN = 6;

    private final BiConsumer<ByteBuf, Command> laterWriter;
    private final Function<ByteBuf, Command> laterReader;

    /** Takes the codec of later commands, which those of version 1 can enclose. */
    public CommandCodec(
            BiConsumer<ByteBuf, Command> laterWriter, Function<ByteBuf, Command> laterReader) {
        this.laterWriter = laterWriter;
        this.laterReader = laterReader;
    }

    public void write(ByteBuf out, Command command) {
        switch (command) {
            case Command.Version2 c -> laterWriter.accept(out.writeByte(PROTOBUF), c);
            case ClusterCommand.InitializeCluster(var id) ->
                    Wire.writeUuid(out.writeByte(INITIALIZE_CLUSTER), id);
            case ClusterCommand.RegisterNode(var node) ->
                    writeNode(
                            out,
                            node,
                            REGISTER_NODE,
                            REGISTER_NODE_WITH_NVME,
                            REGISTER_NODE_WITH_PORTALS);
            case ClusterCommand.ReturnNode(var node) ->
                    writeNode(
                            out,
                            node,
                            RETURN_NODE,
                            RETURN_NODE_WITH_NVME,
                            RETURN_NODE_WITH_PORTALS);
            case ClusterCommand.Announce(var registration, var build) -> {
                VersionsCodec.writeBuild(out.writeByte(ANNOUNCE), build);
                write(out, registration);
            }
            case ClusterCommand.FinalizeUpgrade(int format) ->
                    out.writeByte(FINALIZE_UPGRADE).writeInt(format);
            case ClusterCommand.SetAdminState(var node, var state, var stamp) -> {
                Fields.writeNode(out.writeByte(SET_ADMIN_STATE), node);
                Fields.writeAdminState(out, state);
                JobCodec.writeStamp(out, stamp);
            }
            case JobCommand.StartJob(var jobKind, var stamp) -> {
                JobCodec.writeKind(out.writeByte(START_JOB), jobKind);
                JobCodec.writeStamp(out, stamp);
            }
            case JobCommand.ChangeJob(long job, var wish, var stamp) -> {
                out.writeByte(CHANGE_JOB).writeLong(job).writeByte(code(wish));
                JobCodec.writeStamp(out, stamp);
            }
            case JobCommand.AdvanceJob c -> {
                out.writeByte(ADVANCE_JOB).writeLong(c.job()).writeLong(c.expectedIndex());
                JobCodec.writeState(out, c.state());
                out.writeLong(c.done()).writeLong(c.total());
                Fields.writeText(out, c.note());
                JobCodec.writeStamp(out, c.stamp());
            }
            case JobCommand.FinishGroup(long job, var pg) ->
                    Fields.writePg(out.writeByte(FINISH_GROUP).writeLong(job), pg);
            case JobCommand.FreezeForMove(long job, long epoch, var key, boolean isLast) -> {
                CopyPointCodec.writeKey(
                        out.writeByte(FREEZE_FOR_MOVE).writeLong(job).writeLong(epoch), key);
                out.writeBoolean(isLast);
            }
            case JobCommand.FinishLayer(long job, var pg, long layer) -> {
                Fields.writePg(out.writeByte(FINISH_LAYER).writeLong(job), pg);
                out.writeLong(layer);
            }
            case JobCommand.ChangeSettings(var expected, var wanted) -> {
                boolean isOfTrash =
                        !expected.trash().equals(ClusterSettings.TRASH_VERSION_1)
                                || !wanted.trash().equals(ClusterSettings.TRASH_VERSION_1);
                boolean isOfAlua = isOfTrash || expected.explicitAlua() || wanted.explicitAlua();
                out.writeByte(
                        isOfTrash
                                ? CHANGE_SETTINGS_AND_TRASH
                                : isOfAlua ? CHANGE_SETTINGS_AND_ALUA : CHANGE_SETTINGS);
                JobCodec.writeSettings(out, expected);
                JobCodec.writeSettings(out, wanted);
                if (isOfAlua) {
                    out.writeBoolean(expected.explicitAlua()).writeBoolean(wanted.explicitAlua());
                }
                if (isOfTrash) {
                    TraitsCodec.writeTrash(out, expected.trash());
                    TraitsCodec.writeTrash(out, wanted.trash());
                }
            }
            case ClusterCommand.CreatePool c -> {
                if (c.compression() == Compression.NONE) {
                    out.writeByte(CREATE_POOL);
                } else {
                    PoolCodec.writeCompression(
                            out.writeByte(CREATE_COMPRESSED_POOL), c.compression());
                }
                Fields.writeText(out, c.name());
                out.writeInt(c.replicas()).writeInt(c.inSyncMin()).writeInt(c.groups().size());
                c.groups().forEach(group -> writePlacement(out, group));
            }
            case ClusterCommand.ReconfigureGroup(var pg, long epoch, var proposer, var change) -> {
                Fields.writePg(out.writeByte(RECONFIGURE_GROUP), pg);
                out.writeLong(epoch);
                Fields.writeProcess(out, proposer);
                writeChange(out, change);
            }
            case ClusterCommand.RetargetGroup(var pg, var expected, var wanted) -> {
                Fields.writePg(out.writeByte(RETARGET_GROUP), pg);
                writePlacement(out, expected);
                writePlacement(out, wanted);
            }
            case ClusterCommand.SetNode(var node, var weight, var domain) -> {
                Fields.writeNode(out.writeByte(SET_NODE), node);
                out.writeBoolean(weight.isPresent());
                weight.ifPresent(out::writeInt);
                out.writeBoolean(domain.isPresent());
                domain.ifPresent(label -> Fields.writeText(out, label));
            }
            case ClusterCommand.ReplaceNode(var node, var heir, var stamp) -> {
                Fields.writeNode(out.writeByte(REPLACE_NODE), node);
                Fields.writeNode(out, heir);
                JobCodec.writeStamp(out, stamp);
            }
            case ClusterCommand.RemoveNode(var node) ->
                    Fields.writeNode(out.writeByte(REMOVE_NODE), node);
            case VolumeCommand.CreateVolume c -> writeCreateVolume(out, c);
            case SnapshotCommand.CreateForEveryHost(var volume) ->
                    write(out.writeByte(CREATE_FOR_EVERY_HOST), volume);
            case VolumeCommand.ResealVolumeKey(var volume, var expected, var key) -> {
                out.writeByte(RESEAL_VOLUME_KEY).writeLong(volume.value());
                SealedCodec.write(out, expected);
                SealedCodec.write(out, key);
            }
            case VolumeCommand.DeleteVolume(var volume, long epoch) ->
                    out.writeByte(DELETE_VOLUME).writeLong(volume.value()).writeLong(epoch);
            case VolumeCommand.GrowVolume(var volume, long expected, long bytes) ->
                    out.writeByte(GROW_VOLUME)
                            .writeLong(volume.value())
                            .writeLong(expected)
                            .writeLong(bytes);
            case VolumeCommand.ShrinkVolume(
                            var volume,
                            long epoch,
                            long expected,
                            long bytes,
                            var keep,
                            long millis) -> {
                out.writeByte(SHRINK_VOLUME).writeLong(volume.value()).writeLong(epoch);
                Fields.writeText(out.writeLong(expected).writeLong(bytes), keep);
                out.writeLong(millis);
            }
            case SnapshotCommand.TakeSnapshots(var parts, var name, long millis) -> {
                LayersCodec.writeParts(out.writeByte(TAKE_SNAPSHOTS), parts);
                Fields.writeText(out, name);
                out.writeLong(millis);
            }
            case SnapshotCommand.ChangeSnapshot(var volume, long layer, var name, var protect) -> {
                boolean isBoth = name.isPresent() && protect.isPresent();
                out.writeByte(isBoth ? CHANGE_SNAPSHOT : CHANGE_PART_OF_SNAPSHOT)
                        .writeLong(volume.value())
                        .writeLong(layer);
                if (!isBoth) {
                    out.writeBoolean(name.isPresent()).writeBoolean(protect.isPresent());
                }
                name.ifPresent(text -> Fields.writeText(out, text));
                protect.ifPresent(out::writeBoolean);
            }
            case SnapshotCommand.DeleteSnapshot(var volume, long layer) ->
                    out.writeByte(DELETE_SNAPSHOT).writeLong(volume.value()).writeLong(layer);
            case SnapshotCommand.TakeCopyPoint(
                            var volume,
                            long epoch,
                            CopyPointKey.Clear(var key)) -> {
                out.writeByte(TAKE_COPY_POINT).writeLong(volume.value()).writeLong(epoch);
                Fields.writeSecret(out, key);
            }
            case SnapshotCommand.TakeCopyPoint(
                            var volume,
                            long epoch,
                            CopyPointKey.Closed(var key)) -> {
                out.writeByte(TAKE_SEALED_COPY_POINT).writeLong(volume.value()).writeLong(epoch);
                SealedCodec.write(out, key);
            }
            case SnapshotCommand.EndCopyPoint(var volume, long layer, boolean isOver) ->
                    out.writeByte(END_COPY_POINT)
                            .writeLong(volume.value())
                            .writeLong(layer)
                            .writeBoolean(isOver);
            case SnapshotCommand.RollBack(
                            var volume,
                            long epoch,
                            long layer,
                            var name,
                            long millis) -> {
                out.writeByte(ROLL_BACK).writeLong(volume.value()).writeLong(epoch);
                Fields.writeText(out.writeLong(layer), name);
                out.writeLong(millis);
            }
            case SnapshotCommand.FormatVolume(var volume, long epoch, long layer) ->
                    out.writeByte(FORMAT_VOLUME)
                            .writeLong(volume.value())
                            .writeLong(epoch)
                            .writeLong(layer);
            case SnapshotCommand.CloneVolume(
                            var name,
                            var source,
                            long layer,
                            var owner,
                            int lun) -> {
                Fields.writeText(out.writeByte(CLONE_VOLUME), name);
                out.writeLong(source.value()).writeLong(layer);
                Fields.writeProcess(out, owner);
                out.writeInt(lun);
            }
            case VolumeCommand.LimitVolume(var volume, var limits) ->
                    QosCodec.writeLimits(
                            out.writeByte(LIMIT_VOLUME).writeLong(volume.value()), limits);
            case SnapshotCommand.SetSchedule c when c.schedule().lockSeconds() != 0 ->
                    laterWriter.accept(out.writeByte(PROTOBUF), c);
            case SnapshotCommand.SetSchedule(var schedule) ->
                    ScheduleCodec.write(out.writeByte(SET_SCHEDULE), schedule);
            case SnapshotCommand.DeleteSchedule(var name) ->
                    Fields.writeText(out.writeByte(DELETE_SCHEDULE), name);
            case SnapshotCommand.NoteSchedule(var name, long doneMillis) -> {
                Fields.writeText(out.writeByte(NOTE_SCHEDULE), name);
                out.writeLong(doneMillis);
            }
            case VolumeCommand.BeginImport c -> {
                out.writeByte(BEGIN_IMPORT).writeLong(c.volume().value());
                Wire.writeUuid(out.writeLong(c.expectedAccessEpoch()), c.stream());
                out.writeLong(c.base());
            }
            case VolumeCommand.NoteImport c -> {
                Wire.writeUuid(
                        out.writeByte(NOTE_IMPORT).writeLong(c.volume().value()), c.stream());
                out.writeBoolean(c.isChecked()).writeLong(c.position());
            }
            case VolumeCommand.FinishImport c -> {
                out.writeByte(FINISH_IMPORT).writeLong(c.volume().value());
                Wire.writeUuid(out.writeLong(c.expectedAccessEpoch()), c.stream());
                Fields.writeText(out, c.snapshot());
                Wire.writeUuid(out, c.origin());
                out.writeLong(c.millis());
            }
            case VolumeCommand.CancelImport c -> {
                out.writeByte(CANCEL_IMPORT).writeLong(c.volume().value());
                Wire.writeUuid(out.writeLong(c.expectedAccessEpoch()), c.stream());
            }
            case ClusterCommand.CompressPool(int pool, var compression) ->
                    PoolCodec.writeCompression(
                            out.writeByte(COMPRESS_POOL).writeInt(pool), compression);
            case VolumeCommand.HardenVolume(var volume, long epoch) ->
                    out.writeByte(HARDEN_VOLUME).writeLong(volume.value()).writeLong(epoch);
            case ClusterCommand.DeletePool(int pool) -> out.writeByte(DELETE_POOL).writeInt(pool);
            case ClusterCommand.LimitPool(int pool, var limits) ->
                    QosCodec.writeLimits(out.writeByte(LIMIT_POOL).writeInt(pool), limits);
            case VolumeCommand.TakeOwnership(var volume, long epoch, var owner) -> {
                out.writeByte(TAKE_OWNERSHIP).writeLong(volume.value()).writeLong(epoch);
                Fields.writeProcess(out, owner);
            }
            case VolumeCommand.MoveOwnership(var volume, long epoch, var owner) -> {
                out.writeByte(MOVE_OWNERSHIP).writeLong(volume.value()).writeLong(epoch);
                Fields.writeProcess(out, owner);
            }
            case VolumeCommand.ChangeReservations(var volume, long epoch, var change) -> {
                out.writeByte(CHANGE_RESERVATIONS).writeLong(volume.value()).writeLong(epoch);
                ReservationCodec.writeChange(out, change);
            }
            case HostCommand.CreateHost(var host) ->
                    Fields.writeText(out.writeByte(CREATE_HOST), host);
            case HostCommand.SetChap(var host, var chap) -> {
                Fields.writeText(out.writeByte(SET_CHAP), host);
                Fields.writeChap(out, chap);
            }
            case HostCommand.SetNvmeKeys(var host, var expected, var keys) -> {
                Fields.writeText(out.writeByte(SET_NVME_KEYS), host);
                SealedCodec.writeNvmeKeys(out, expected);
                SealedCodec.writeNvmeKeys(out, keys);
            }
            case ClusterCommand.ClaimControllerRange(var node) ->
                    Fields.writeNode(out.writeByte(CLAIM_CONTROLLER_RANGE), node);
            case HealthCommand.MuteHealth(var mute, long nowMillis) -> {
                HealthMuteCodec.write(out.writeByte(MUTE_HEALTH), mute);
                out.writeLong(nowMillis);
            }
            case HostCommand.SetNqn(var host, var nqn, boolean isIts) -> {
                Fields.writeText(out.writeByte(SET_NQN), host);
                Fields.writeText(out, nqn);
                out.writeBoolean(isIts);
            }
            case HostCommand.SealChap(var host, var chap) -> {
                Fields.writeText(out.writeByte(SEAL_CHAP), host);
                SealedCodec.writeChap(out, chap);
            }
            case HostCommand.ResealChap(var host, var expected, var chap) -> {
                Fields.writeText(out.writeByte(RESEAL_CHAP), host);
                out.writeBoolean(expected.isPresent());
                expected.ifPresent(sealed -> SealedCodec.writeChap(out, sealed));
                SealedCodec.writeChap(out, chap);
            }
            case HostCommand.DeleteHost(var host) ->
                    Fields.writeText(out.writeByte(DELETE_HOST), host);
            case HostCommand.MapVolume(var mapping) ->
                    Fields.writeMapping(out.writeByte(MAP_VOLUME), mapping);
            case HostCommand.UnmapVolume(var host, var volume) -> {
                Fields.writeText(out.writeByte(UNMAP_VOLUME), host);
                out.writeLong(volume.value());
            }
            case HostCommand.CreateHostGroup(var group) ->
                    Fields.writeText(out.writeByte(CREATE_HOST_GROUP), group);
            case HostCommand.DeleteHostGroup(var group) ->
                    Fields.writeText(out.writeByte(DELETE_HOST_GROUP), group);
            case HostCommand.JoinHostGroup(var group, var host) -> {
                Fields.writeText(out.writeByte(JOIN_HOST_GROUP), group);
                Fields.writeText(out, host);
            }
            case HostCommand.LeaveHostGroup(var group, var host) -> {
                Fields.writeText(out.writeByte(LEAVE_HOST_GROUP), group);
                Fields.writeText(out, host);
            }
            case HostCommand.MapVolumeToGroup(var group, var volume, int lun) -> {
                Fields.writeText(out.writeByte(MAP_VOLUME_TO_GROUP), group);
                out.writeLong(volume.value()).writeInt(lun);
            }
            case HostCommand.UnmapVolumeFromGroup(var group, var volume) -> {
                Fields.writeText(out.writeByte(UNMAP_VOLUME_FROM_GROUP), group);
                out.writeLong(volume.value());
            }
            case VolumeCommand.RenameVolume(var volume, var expected, var name) -> {
                out.writeByte(RENAME_VOLUME).writeLong(volume.value());
                Fields.writeText(out, expected);
                Fields.writeText(out, name);
            }
            case VolumeCommand.LabelVolume(var volume, var labels, var removed) -> {
                out.writeByte(LABEL_VOLUME).writeLong(volume.value());
                TraitsCodec.writeLabels(out, labels);
                TraitsCodec.writeKeys(out, removed);
            }
            case VolumeCommand.TrashVolume(var volume, long epoch, long millis) ->
                    out.writeByte(TRASH_VOLUME)
                            .writeLong(volume.value())
                            .writeLong(epoch)
                            .writeLong(millis);
            case VolumeCommand.RestoreVolume(var volume, var name) -> {
                out.writeByte(RESTORE_VOLUME).writeLong(volume.value());
                Fields.writeText(out, name);
            }
            case VolumeCommand.PurgeVolume(var volume, long millis) ->
                    out.writeByte(PURGE_VOLUME).writeLong(volume.value()).writeLong(millis);
            case HostCommand.MapToEveryHost(var volume, int lun) ->
                    out.writeByte(MAP_TO_EVERY_HOST).writeLong(volume.value()).writeInt(lun);
            case HostCommand.UnmapFromEveryHost(var volume) ->
                    out.writeByte(UNMAP_FROM_EVERY_HOST).writeLong(volume.value());
            case VolumeCommand.AgeTrash(var parts) ->
                    TraitsCodec.writeAged(out.writeByte(AGE_TRASH), parts);
            case AccessCommand.CreateToken(var token) ->
                    AccessCodec.writeToken(out.writeByte(CREATE_TOKEN), token);
            case ClusterCommand.ReleaseVolumes(var volumes) ->
                    RecoveryCodec.writeVolumes(out.writeByte(RELEASE_VOLUMES), volumes);
            case ClusterCommand.FinishRecovery() -> out.writeByte(FINISH_RECOVERY);
            case AccessCommand.RevokeToken(var name) ->
                    Fields.writeText(out.writeByte(REVOKE_TOKEN), name);
            case AccessCommand.SetNodeKey(var node, var expected, var key) -> {
                Fields.writeNode(out.writeByte(SET_NODE_KEY), node);
                Fields.writeText(out, expected);
                Fields.writeText(out, key);
            }
            case AccessCommand.Administer(var request, var change) -> {
                writeRequest(out, request, ADMINISTER, ADMINISTER_WITH_TOKEN);
                write(out, change);
            }
            case AccessCommand.ConcludeRequest(var request, int status, var answer) -> {
                writeRequest(out, request, CONCLUDE_REQUEST, CONCLUDE_WITH_TOKEN);
                out.writeShort(status);
                AdministrationCodec.writeAnswer(out, answer);
            }
            default -> throw new IllegalArgumentException("no encoding for " + command.getClass());
        }
    }

    private static void writeRequest(ByteBuf out, AdminRequest request, int plain, int withToken) {
        if (request.token().isEmpty()) {
            out.writeByte(plain);
        } else {
            Fields.writeText(out.writeByte(withToken), request.token());
        }
        AdministrationCodec.writeRequest(out, request);
    }

    private static void writeNode(
            ByteBuf out, NodeRecord node, int plain, int withNvme, int withPortals) {
        if (node.hasSeveralPortals()) {
            PortalCodec.writeNode(out.writeByte(withPortals), node);
        } else if (node.hasNvme()) {
            NvmeCodec.writeNode(out.writeByte(withNvme), node);
        } else {
            Fields.writeNodeRecord(out.writeByte(plain), node);
        }
    }

    /** Each option is a command that encloses the rest. */
    private void writeCreateVolume(ByteBuf out, VolumeCommand.CreateVolume c) {
        if (!c.labels().isEmpty()) {
            laterWriter.accept(out.writeByte(PROTOBUF), c);
            return;
        }
        if (c.isForEveryHost()) {
            out.writeByte(CREATE_FOR_EVERY_HOST);
        }
        if (c.durability() == Durability.REPLICATED) {
            out.writeByte(CREATE_REPLICATED_VOLUME);
        }
        c.key().ifPresent(key -> SealedCodec.write(out.writeByte(CREATE_ENCRYPTED_VOLUME), key));
        Fields.writeText(out.writeByte(CREATE_VOLUME), c.name());
        Fields.writeText(out, c.pool());
        out.writeLong(c.bytes()).writeInt(c.chunkBytes()).writeInt(c.logicalBlockBytes());
        out.writeInt(c.base());
        Fields.writeProcess(out, c.owner());
        out.writeInt(c.anyHostLun());
    }

    private static VolumeCommand.CreateVolume readCreateVolume(ByteBuf in) {
        return new VolumeCommand.CreateVolume(
                Fields.readText(in),
                Fields.readText(in),
                Wire.readLong(in),
                Wire.readInt(in),
                Wire.readInt(in),
                Wire.readInt(in),
                Fields.readProcess(in),
                Wire.readInt(in));
    }

    public Command read(ByteBuf in) {
        int kind = Wire.readByte(in);
        return switch (kind) {
            case PROTOBUF -> laterReader.apply(in);
            case INITIALIZE_CLUSTER -> new ClusterCommand.InitializeCluster(Wire.readUuid(in));
            case REGISTER_NODE -> new ClusterCommand.RegisterNode(Fields.readNodeRecord(in));
            case ANNOUNCE -> readAnnounce(in);
            case FINALIZE_UPGRADE -> new ClusterCommand.FinalizeUpgrade(Wire.readInt(in));
            case SET_ADMIN_STATE ->
                    new ClusterCommand.SetAdminState(
                            Fields.readNode(in), Fields.readAdminState(in), JobCodec.readStamp(in));
            case START_JOB ->
                    new JobCommand.StartJob(JobCodec.readKind(in), JobCodec.readStamp(in));
            case CHANGE_JOB ->
                    new JobCommand.ChangeJob(
                            Wire.readLong(in), readWish(in), JobCodec.readStamp(in));
            case ADVANCE_JOB ->
                    new JobCommand.AdvanceJob(
                            Wire.readLong(in),
                            Wire.readLong(in),
                            JobCodec.readState(in),
                            Wire.readLong(in),
                            Wire.readLong(in),
                            Fields.readText(in),
                            JobCodec.readStamp(in));
            case FINISH_GROUP -> new JobCommand.FinishGroup(Wire.readLong(in), Fields.readPg(in));
            case FREEZE_FOR_MOVE ->
                    new JobCommand.FreezeForMove(
                            Wire.readLong(in),
                            Wire.readLong(in),
                            CopyPointCodec.readKey(in),
                            Wire.readBoolean(in));
            case FINISH_LAYER ->
                    new JobCommand.FinishLayer(
                            Wire.readLong(in), Fields.readPg(in), Wire.readLong(in));
            case CHANGE_SETTINGS ->
                    new JobCommand.ChangeSettings(
                            JobCodec.readSettings(in), JobCodec.readSettings(in));
            case CHANGE_SETTINGS_AND_ALUA -> readSettingsAndAlua(in);
            case CHANGE_SETTINGS_AND_TRASH -> {
                JobCommand.ChangeSettings change = readSettingsAndAlua(in);
                yield new JobCommand.ChangeSettings(
                        change.expected().withTrash(TraitsCodec.readTrash(in)),
                        change.wanted().withTrash(TraitsCodec.readTrash(in)));
            }
            case CREATE_POOL -> readCreatePool(in, Compression.NONE);
            case CREATE_COMPRESSED_POOL -> readCreatePool(in, PoolCodec.readCompression(in));
            case COMPRESS_POOL ->
                    new ClusterCommand.CompressPool(
                            Wire.readInt(in), PoolCodec.readCompression(in));
            case HARDEN_VOLUME ->
                    new VolumeCommand.HardenVolume(Fields.readVolume(in), Wire.readLong(in));
            case DELETE_POOL -> new ClusterCommand.DeletePool(Wire.readInt(in));
            case RECONFIGURE_GROUP -> {
                PgId pg = Fields.readPg(in);
                long epoch = Wire.readLong(in);
                ProcessId proposer = Fields.readProcess(in);
                yield new ClusterCommand.ReconfigureGroup(pg, epoch, proposer, readChange(in));
            }
            case RETARGET_GROUP ->
                    new ClusterCommand.RetargetGroup(
                            Fields.readPg(in), readPlacement(in), readPlacement(in));
            case SET_NODE -> {
                NodeId node = Fields.readNode(in);
                OptionalInt weight =
                        Wire.readBoolean(in)
                                ? OptionalInt.of(Wire.readInt(in))
                                : OptionalInt.empty();
                Optional<String> domain =
                        Wire.readBoolean(in) ? Optional.of(Fields.readText(in)) : Optional.empty();
                yield new ClusterCommand.SetNode(node, weight, domain);
            }
            case REPLACE_NODE ->
                    new ClusterCommand.ReplaceNode(
                            Fields.readNode(in), Fields.readNode(in), JobCodec.readStamp(in));
            case RETURN_NODE -> new ClusterCommand.ReturnNode(Fields.readNodeRecord(in));
            case REGISTER_NODE_WITH_NVME -> new ClusterCommand.RegisterNode(NvmeCodec.readNode(in));
            case RETURN_NODE_WITH_NVME -> new ClusterCommand.ReturnNode(NvmeCodec.readNode(in));
            case REGISTER_NODE_WITH_PORTALS ->
                    new ClusterCommand.RegisterNode(PortalCodec.readNode(in));
            case RETURN_NODE_WITH_PORTALS ->
                    new ClusterCommand.ReturnNode(PortalCodec.readNode(in));
            case REMOVE_NODE -> new ClusterCommand.RemoveNode(Fields.readNode(in));
            case CREATE_VOLUME -> readCreateVolume(in);
            case CREATE_ENCRYPTED_VOLUME -> {
                Sealed key = SealedCodec.read(in);
                if (Wire.readByte(in) != CREATE_VOLUME) {
                    throw new WireFormatException("an encrypted volume is not created");
                }
                yield readCreateVolume(in).encrypted(key);
            }
            case CREATE_REPLICATED_VOLUME -> {
                int created = in.isReadable() ? in.getByte(in.readerIndex()) : 0;
                if (created != CREATE_VOLUME && created != CREATE_ENCRYPTED_VOLUME) {
                    throw new WireFormatException("a replicated volume is not created");
                }
                yield ((VolumeCommand.CreateVolume) read(in)).with(Durability.REPLICATED);
            }
            case CREATE_FOR_EVERY_HOST ->
                    switch (in.isReadable() ? in.getByte(in.readerIndex()) : 0) {
                        case CREATE_VOLUME, CREATE_ENCRYPTED_VOLUME, CREATE_REPLICATED_VOLUME ->
                                ((VolumeCommand.CreateVolume) read(in)).forEveryHost(true);
                        case CLONE_VOLUME -> new SnapshotCommand.CreateForEveryHost(read(in));
                        default ->
                                throw new WireFormatException(
                                        "no volume is created for every host");
                    };
            case RESEAL_VOLUME_KEY ->
                    new VolumeCommand.ResealVolumeKey(
                            Fields.readVolume(in), SealedCodec.read(in), SealedCodec.read(in));
            case DELETE_VOLUME ->
                    new VolumeCommand.DeleteVolume(Fields.readVolume(in), Wire.readLong(in));
            case GROW_VOLUME ->
                    new VolumeCommand.GrowVolume(
                            Fields.readVolume(in), Wire.readLong(in), Wire.readLong(in));
            case SHRINK_VOLUME ->
                    new VolumeCommand.ShrinkVolume(
                            Fields.readVolume(in),
                            Wire.readLong(in),
                            Wire.readLong(in),
                            Wire.readLong(in),
                            Fields.readText(in),
                            Wire.readLong(in));
            case TAKE_SNAPSHOTS ->
                    new SnapshotCommand.TakeSnapshots(
                            LayersCodec.readParts(in), Fields.readText(in), Wire.readLong(in));
            case CHANGE_SNAPSHOT ->
                    new SnapshotCommand.ChangeSnapshot(
                            Fields.readVolume(in),
                            Wire.readLong(in),
                            Fields.readText(in),
                            Wire.readBoolean(in));
            case CHANGE_PART_OF_SNAPSHOT -> {
                VolumeId volume = Fields.readVolume(in);
                long layer = Wire.readLong(in);
                boolean hasName = Wire.readBoolean(in);
                boolean hasProtection = Wire.readBoolean(in);
                yield new SnapshotCommand.ChangeSnapshot(
                        volume,
                        layer,
                        hasName ? Optional.of(Fields.readText(in)) : Optional.empty(),
                        hasProtection ? Optional.of(Wire.readBoolean(in)) : Optional.empty());
            }
            case DELETE_SNAPSHOT ->
                    new SnapshotCommand.DeleteSnapshot(Fields.readVolume(in), Wire.readLong(in));
            case TAKE_COPY_POINT ->
                    new SnapshotCommand.TakeCopyPoint(
                            Fields.readVolume(in),
                            Wire.readLong(in),
                            new CopyPointKey.Clear(Fields.readSecret(in)));
            case TAKE_SEALED_COPY_POINT ->
                    new SnapshotCommand.TakeCopyPoint(
                            Fields.readVolume(in),
                            Wire.readLong(in),
                            new CopyPointKey.Closed(SealedCodec.read(in)));
            case END_COPY_POINT ->
                    new SnapshotCommand.EndCopyPoint(
                            Fields.readVolume(in), Wire.readLong(in), Wire.readBoolean(in));
            case ROLL_BACK ->
                    new SnapshotCommand.RollBack(
                            Fields.readVolume(in),
                            Wire.readLong(in),
                            Wire.readLong(in),
                            Fields.readText(in),
                            Wire.readLong(in));
            case FORMAT_VOLUME ->
                    new SnapshotCommand.FormatVolume(
                            Fields.readVolume(in), Wire.readLong(in), Wire.readLong(in));
            case CLONE_VOLUME ->
                    new SnapshotCommand.CloneVolume(
                            Fields.readText(in),
                            Fields.readVolume(in),
                            Wire.readLong(in),
                            Fields.readProcess(in),
                            Wire.readInt(in));
            case LIMIT_VOLUME ->
                    new VolumeCommand.LimitVolume(Fields.readVolume(in), QosCodec.readLimits(in));
            case BEGIN_IMPORT ->
                    new VolumeCommand.BeginImport(
                            Fields.readVolume(in),
                            Wire.readLong(in),
                            Wire.readUuid(in),
                            Wire.readLong(in));
            case NOTE_IMPORT ->
                    new VolumeCommand.NoteImport(
                            Fields.readVolume(in),
                            Wire.readUuid(in),
                            Wire.readBoolean(in),
                            Wire.readLong(in));
            case FINISH_IMPORT ->
                    new VolumeCommand.FinishImport(
                            Fields.readVolume(in),
                            Wire.readLong(in),
                            Wire.readUuid(in),
                            Fields.readText(in),
                            Wire.readUuid(in),
                            Wire.readLong(in));
            case CANCEL_IMPORT ->
                    new VolumeCommand.CancelImport(
                            Fields.readVolume(in), Wire.readLong(in), Wire.readUuid(in));
            case LIMIT_POOL ->
                    new ClusterCommand.LimitPool(Wire.readInt(in), QosCodec.readLimits(in));
            case SET_SCHEDULE -> new SnapshotCommand.SetSchedule(ScheduleCodec.read(in));
            case DELETE_SCHEDULE -> new SnapshotCommand.DeleteSchedule(Fields.readText(in));
            case NOTE_SCHEDULE ->
                    new SnapshotCommand.NoteSchedule(Fields.readText(in), Wire.readLong(in));
            case TAKE_OWNERSHIP ->
                    new VolumeCommand.TakeOwnership(
                            Fields.readVolume(in), Wire.readLong(in), Fields.readProcess(in));
            case MOVE_OWNERSHIP ->
                    new VolumeCommand.MoveOwnership(
                            Fields.readVolume(in), Wire.readLong(in), Fields.readProcess(in));
            case CHANGE_RESERVATIONS ->
                    new VolumeCommand.ChangeReservations(
                            Fields.readVolume(in),
                            Wire.readLong(in),
                            ReservationCodec.readChange(in));
            case CREATE_HOST -> new HostCommand.CreateHost(Fields.readText(in));
            case SET_CHAP -> new HostCommand.SetChap(Fields.readText(in), Fields.readChap(in));
            case SEAL_CHAP ->
                    new HostCommand.SealChap(Fields.readText(in), SealedCodec.readChap(in));
            case RESEAL_CHAP ->
                    new HostCommand.ResealChap(
                            Fields.readText(in),
                            Wire.readBoolean(in)
                                    ? Optional.of(SealedCodec.readChap(in))
                                    : Optional.empty(),
                            SealedCodec.readChap(in));
            case SET_NVME_KEYS ->
                    new HostCommand.SetNvmeKeys(
                            Fields.readText(in),
                            SealedCodec.readNvmeKeys(in),
                            SealedCodec.readNvmeKeys(in));
            case CLAIM_CONTROLLER_RANGE ->
                    new ClusterCommand.ClaimControllerRange(Fields.readNode(in));
            case MUTE_HEALTH ->
                    new HealthCommand.MuteHealth(HealthMuteCodec.read(in), Wire.readLong(in));
            case SET_NQN ->
                    new HostCommand.SetNqn(
                            Fields.readText(in), Fields.readText(in), Wire.readBoolean(in));
            case DELETE_HOST -> new HostCommand.DeleteHost(Fields.readText(in));
            case MAP_VOLUME -> new HostCommand.MapVolume(Fields.readMapping(in));
            case UNMAP_VOLUME ->
                    new HostCommand.UnmapVolume(Fields.readText(in), Fields.readVolume(in));
            case CREATE_HOST_GROUP -> new HostCommand.CreateHostGroup(Fields.readText(in));
            case DELETE_HOST_GROUP -> new HostCommand.DeleteHostGroup(Fields.readText(in));
            case JOIN_HOST_GROUP ->
                    new HostCommand.JoinHostGroup(Fields.readText(in), Fields.readText(in));
            case LEAVE_HOST_GROUP ->
                    new HostCommand.LeaveHostGroup(Fields.readText(in), Fields.readText(in));
            case MAP_VOLUME_TO_GROUP ->
                    new HostCommand.MapVolumeToGroup(
                            Fields.readText(in), Fields.readVolume(in), Wire.readInt(in));
            case UNMAP_VOLUME_FROM_GROUP ->
                    new HostCommand.UnmapVolumeFromGroup(
                            Fields.readText(in), Fields.readVolume(in));
            case RENAME_VOLUME ->
                    new VolumeCommand.RenameVolume(
                            Fields.readVolume(in), Fields.readText(in), Fields.readText(in));
            case LABEL_VOLUME ->
                    new VolumeCommand.LabelVolume(
                            Fields.readVolume(in),
                            TraitsCodec.readLabels(in),
                            TraitsCodec.readKeys(in));
            case TRASH_VOLUME ->
                    new VolumeCommand.TrashVolume(
                            Fields.readVolume(in), Wire.readLong(in), Wire.readLong(in));
            case RESTORE_VOLUME ->
                    new VolumeCommand.RestoreVolume(Fields.readVolume(in), Fields.readText(in));
            case PURGE_VOLUME ->
                    new VolumeCommand.PurgeVolume(Fields.readVolume(in), Wire.readLong(in));
            case MAP_TO_EVERY_HOST ->
                    new HostCommand.MapToEveryHost(Fields.readVolume(in), Wire.readInt(in));
            case UNMAP_FROM_EVERY_HOST -> new HostCommand.UnmapFromEveryHost(Fields.readVolume(in));
            case AGE_TRASH -> new VolumeCommand.AgeTrash(TraitsCodec.readAged(in));
            case CREATE_TOKEN -> new AccessCommand.CreateToken(AccessCodec.readToken(in));
            case RELEASE_VOLUMES ->
                    new ClusterCommand.ReleaseVolumes(RecoveryCodec.readVolumes(in));
            case FINISH_RECOVERY -> new ClusterCommand.FinishRecovery();
            case REVOKE_TOKEN -> new AccessCommand.RevokeToken(Fields.readText(in));
            case SET_NODE_KEY ->
                    new AccessCommand.SetNodeKey(
                            Fields.readNode(in), Fields.readText(in), Fields.readText(in));
            case ADMINISTER, ADMINISTER_WITH_TOKEN ->
                    readAdminister(in, kind == ADMINISTER_WITH_TOKEN);
            case CONCLUDE_REQUEST, CONCLUDE_WITH_TOKEN ->
                    new AccessCommand.ConcludeRequest(
                            AdministrationCodec.readRequest(in, kind == CONCLUDE_WITH_TOKEN),
                            Wire.readShort(in),
                            AdministrationCodec.readAnswer(in));
            default -> throw Fields.unknown("command kind", kind);
        };
    }

    /** Reads a command of format version 1 within a later one, which limits the nesting. */
    public Command readNested(ByteBuf in) {
        Wire.need(in, 1);
        int kind = in.getUnsignedByte(in.readerIndex());
        if (kind == PROTOBUF || kind == ADMINISTER || kind == ADMINISTER_WITH_TOKEN) {
            throw new WireFormatException("a nested command of kind " + kind);
        }
        return read(in);
    }

    private static JobCommand.ChangeSettings readSettingsAndAlua(ByteBuf in) {
        ClusterSettings expected = JobCodec.readSettings(in);
        ClusterSettings wanted = JobCodec.readSettings(in);
        return new JobCommand.ChangeSettings(
                expected.withExplicitAlua(Wire.readBoolean(in)),
                wanted.withExplicitAlua(Wire.readBoolean(in)));
    }

    /** The kind is checked before it is read: nested commands could exhaust the stack. */
    private Command readAnnounce(ByteBuf in) {
        Build build = VersionsCodec.readBuild(in);
        Wire.need(in, 1);
        return switch (in.getUnsignedByte(in.readerIndex())) {
            case REGISTER_NODE,
                    REGISTER_NODE_WITH_NVME,
                    REGISTER_NODE_WITH_PORTALS,
                    RETURN_NODE,
                    RETURN_NODE_WITH_NVME,
                    RETURN_NODE_WITH_PORTALS ->
                    new ClusterCommand.Announce(read(in), build);
            default -> throw new WireFormatException("an announcement without a registration");
        };
    }

    /** Requests must not nest: a small entry could otherwise exhaust the stack. */
    private Command readAdminister(ByteBuf in, boolean hasToken) {
        AdminRequest request = AdministrationCodec.readRequest(in, hasToken);
        Wire.need(in, 1);
        int kind = in.getUnsignedByte(in.readerIndex());
        if (kind == ADMINISTER
                || kind == CONCLUDE_REQUEST
                || kind == ADMINISTER_WITH_TOKEN
                || kind == CONCLUDE_WITH_TOKEN) {
            throw new WireFormatException("a request within a request");
        }
        return new AccessCommand.Administer(request, read(in));
    }

    private static int code(Wish wish) {
        return switch (wish) {
            case PAUSE -> PAUSE;
            case RESUME -> RESUME;
            case CANCEL -> CANCEL;
        };
    }

    private static Wish readWish(ByteBuf in) {
        int code = Wire.readByte(in);
        return switch (code) {
            case PAUSE -> Wish.PAUSE;
            case RESUME -> Wish.RESUME;
            case CANCEL -> Wish.CANCEL;
            default -> throw Fields.unknown("wish of a job", code);
        };
    }

    private static Command readCreatePool(ByteBuf in, Compression compression) {
        String name = Fields.readText(in);
        int replicas = Wire.readInt(in);
        int inSyncMin = Wire.readInt(in);
        int count = Wire.readCount(in, Limits.GROUPS_PER_POOL_MAX, PLACEMENT_BYTES_MIN);
        List<Placement> groups = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            groups.add(readPlacement(in));
        }
        return new ClusterCommand.CreatePool(name, replicas, inSyncMin, compression, groups);
    }

    private static void writePlacement(ByteBuf out, Placement placement) {
        Fields.writeNode(out, placement.primary());
        Fields.writeNodes(out, placement.targets());
    }

    private static Placement readPlacement(ByteBuf in) {
        NodeId primary = Fields.readNode(in);
        return new Placement(primary, Fields.readNodes(in));
    }

    private static void writeChange(ByteBuf out, Change change) {
        switch (change) {
            case Change.Remove(var nodes) -> Fields.writeNodes(out.writeByte(REMOVE), nodes);
            case Change.Add(var member, long targetsIndex) -> {
                Fields.writeMember(out.writeByte(ADD), member);
                out.writeLong(targetsIndex);
            }
            case Change.HandOver(var to) -> Fields.writeNode(out.writeByte(HAND_OVER), to);
            case Change.Petition() -> out.writeByte(PETITION);
            case Change.Lead() -> out.writeByte(LEAD);
            case Change.LeadAlone() -> out.writeByte(LEAD_ALONE);
        }
    }

    private static Change readChange(ByteBuf in) {
        int kind = Wire.readByte(in);
        return switch (kind) {
            case REMOVE -> new Change.Remove(Fields.readNodes(in));
            case ADD -> new Change.Add(Fields.readMember(in), Wire.readLong(in));
            case HAND_OVER -> new Change.HandOver(Fields.readNode(in));
            case PETITION -> new Change.Petition();
            case LEAD -> new Change.Lead();
            case LEAD_ALONE -> new Change.LeadAlone();
            default -> throw Fields.unknown("change of a group, kind", kind);
        };
    }
}
