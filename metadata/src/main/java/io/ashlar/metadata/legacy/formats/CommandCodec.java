package io.ashlar.metadata.legacy.formats;

import io.ashlar.codegen.Variants;
import io.ashlar.codegen.Variants.Tag;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.reservation.ReservationCodec;
import io.ashlar.common.version.Build;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.legacy.CommandVersions;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Commands, as one byte of kind and the fields in the order of the record. Part of the body of
 * {@code EntryCodec}, whose version covers it. The table has the commands of exactly that form;
 * this class codes those with several kinds or a nested command.
 */
@Variants(
        of = Command.class,
        name = "command kind",
        values = {
            Fields.class,
            Wire.class,
            JobCodec.class,
            PoolCodec.class,
            SealedCodec.class,
            CopyPointCodec.class,
            LayersCodec.class,
            QosCodec.class,
            ScheduleCodec.class,
            TraitsCodec.class,
            HealthMuteCodec.class,
            AccessCodec.class,
            RecoveryCodec.class,
            ReservationCodec.class
        },
        isPartial = true,
        table = {
            @Tag(code = 1, type = ClusterCommand.InitializeCluster.class),
            @Tag(code = 3, type = ClusterCommand.SetAdminState.class),
            @Tag(code = 5, type = ClusterCommand.ReconfigureGroup.class),
            @Tag(code = 6, type = ClusterCommand.RetargetGroup.class),
            @Tag(code = 8, type = VolumeCommand.DeleteVolume.class),
            @Tag(code = 9, type = VolumeCommand.TakeOwnership.class),
            @Tag(code = 10, type = HostCommand.CreateHost.class),
            @Tag(code = 11, type = HostCommand.DeleteHost.class),
            @Tag(code = 12, type = HostCommand.MapVolume.class),
            @Tag(code = 13, type = HostCommand.UnmapVolume.class),
            @Tag(code = 14, type = ClusterCommand.RemoveNode.class),
            @Tag(code = 15, type = VolumeCommand.MoveOwnership.class),
            @Tag(code = 16, type = JobCommand.StartJob.class),
            @Tag(code = 17, type = JobCommand.ChangeJob.class),
            @Tag(code = 18, type = JobCommand.AdvanceJob.class),
            @Tag(code = 19, type = JobCommand.FinishGroup.class),
            @Tag(code = 24, type = ClusterCommand.SetNode.class),
            @Tag(code = 25, type = ClusterCommand.ReplaceNode.class),
            @Tag(code = 28, type = VolumeCommand.GrowVolume.class),
            @Tag(code = 30, type = HostCommand.SetChap.class),
            @Tag(code = 31, type = VolumeCommand.ChangeReservations.class),
            @Tag(code = 32, type = HostCommand.CreateHostGroup.class),
            @Tag(code = 33, type = HostCommand.DeleteHostGroup.class),
            @Tag(code = 34, type = HostCommand.JoinHostGroup.class),
            @Tag(code = 35, type = HostCommand.LeaveHostGroup.class),
            @Tag(code = 36, type = HostCommand.MapVolumeToGroup.class),
            @Tag(code = 37, type = HostCommand.UnmapVolumeFromGroup.class),
            @Tag(code = 40, type = SnapshotCommand.TakeSnapshots.class),
            @Tag(code = 42, type = SnapshotCommand.DeleteSnapshot.class),
            @Tag(code = 43, type = SnapshotCommand.RollBack.class),
            @Tag(code = CommandCodec.CLONE_VOLUME, type = SnapshotCommand.CloneVolume.class),
            @Tag(code = 50, type = VolumeCommand.LimitVolume.class),
            @Tag(code = 51, type = ClusterCommand.LimitPool.class),
            @Tag(code = 52, type = SnapshotCommand.SetSchedule.class),
            @Tag(code = 53, type = SnapshotCommand.DeleteSchedule.class),
            @Tag(code = 54, type = SnapshotCommand.NoteSchedule.class),
            @Tag(code = 57, type = VolumeCommand.RenameVolume.class),
            @Tag(code = 58, type = VolumeCommand.LabelVolume.class),
            @Tag(code = 59, type = VolumeCommand.TrashVolume.class),
            @Tag(code = 60, type = VolumeCommand.RestoreVolume.class),
            @Tag(code = 61, type = VolumeCommand.PurgeVolume.class),
            @Tag(code = 63, type = SnapshotCommand.FormatVolume.class),
            @Tag(code = 66, type = SnapshotCommand.EndCopyPoint.class),
            @Tag(code = 70, type = VolumeCommand.BeginImport.class),
            @Tag(code = 71, type = VolumeCommand.NoteImport.class),
            @Tag(code = 72, type = VolumeCommand.FinishImport.class),
            @Tag(code = 73, type = VolumeCommand.CancelImport.class),
            @Tag(code = 80, type = HostCommand.SealChap.class),
            @Tag(code = 81, type = HostCommand.ResealChap.class),
            @Tag(code = 83, type = VolumeCommand.ResealVolumeKey.class),
            @Tag(code = 86, type = VolumeCommand.ShrinkVolume.class),
            @Tag(code = 90, type = JobCommand.FreezeForMove.class),
            @Tag(code = 91, type = JobCommand.FinishLayer.class),
            @Tag(code = 93, type = ClusterCommand.CompressPool.class),
            @Tag(code = 94, type = ClusterCommand.DeletePool.class),
            @Tag(code = 95, type = VolumeCommand.HardenVolume.class),
            @Tag(code = 96, type = VolumeCommand.AgeTrash.class),
            @Tag(code = 98, type = HostCommand.MapToEveryHost.class),
            @Tag(code = 99, type = HostCommand.UnmapFromEveryHost.class),
            @Tag(code = 103, type = HostCommand.SetNqn.class),
            @Tag(code = 105, type = AccessCommand.CreateToken.class),
            @Tag(code = 106, type = AccessCommand.RevokeToken.class),
            @Tag(code = 107, type = AccessCommand.SetNodeKey.class),
            @Tag(code = 112, type = HostCommand.SetNvmeKeys.class),
            @Tag(code = 113, type = ClusterCommand.ClaimControllerRange.class),
            @Tag(code = 114, type = HealthCommand.MuteHealth.class),
            @Tag(code = 116, type = ClusterCommand.FinalizeUpgrade.class),
            @Tag(code = 120, type = ClusterCommand.ReleaseVolumes.class),
            @Tag(code = 121, type = ClusterCommand.FinishRecovery.class)
        })
final class CommandCodec {
    private static final int REGISTER_NODE = 2;
    private static final int CREATE_POOL = 4;
    private static final int CREATE_VOLUME = 7;
    private static final int CHANGE_SETTINGS = 20;

    /** With explicit ALUA in the expected or the new settings; unknown to older versions. */
    private static final int CHANGE_SETTINGS_AND_ALUA = 26;

    private static final int ADMINISTER = 55;
    private static final int CONCLUDE_REQUEST = 56;

    /** With a non-default trash time in the expected or the new settings. */
    private static final int CHANGE_SETTINGS_AND_TRASH = 62;

    private static final int CHANGE_SNAPSHOT = 41;
    static final int CLONE_VOLUME = 44;

    private static final int TAKE_COPY_POINT = 65;

    private static final int CREATE_ENCRYPTED_VOLUME = 82;

    /** Like {@link #TAKE_COPY_POINT} with a sealed key, which older versions do not know. */
    private static final int TAKE_SEALED_COPY_POINT = 87;

    private static final int CREATE_REPLICATED_VOLUME = 88;

    /** Like {@link #CREATE_POOL} with a compression, which older versions do not know. */
    private static final int CREATE_COMPRESSED_POOL = 92;

    /** Like {@link #CHANGE_SNAPSHOT} with optional fields; unknown to older versions. */
    private static final int CHANGE_PART_OF_SNAPSHOT = 97;

    private static final int RETURN_NODE = 100;

    /** With an NVMe address; unknown to older versions. */
    private static final int REGISTER_NODE_WITH_NVME = 101;

    private static final int RETURN_NODE_WITH_NVME = 102;

    private static final int CREATE_FOR_EVERY_HOST = 104;

    /** As {@link #ADMINISTER} and {@link #CONCLUDE_REQUEST}, with a token's name in front. */
    private static final int ADMINISTER_WITH_TOKEN = 108;

    private static final int CONCLUDE_WITH_TOKEN = 109;
    private static final int REGISTER_NODE_WITH_PORTALS = 110;
    private static final int RETURN_NODE_WITH_PORTALS = 111;

    /** Carries every later command. */
    private static final int PROTOBUF = 122;

    /** These two never change: a build must read them to learn that it is too old. */
    private static final int ANNOUNCE = 115;

    private final BiConsumer<ByteBuf, Command> laterWriter;
    private final Function<ByteBuf, Command> laterReader;

    /** Takes the codec of later commands, which those of version 1 can enclose. */
    CommandCodec(BiConsumer<ByteBuf, Command> laterWriter, Function<ByteBuf, Command> laterReader) {
        this.laterWriter = laterWriter;
        this.laterReader = laterReader;
    }

    void write(ByteBuf out, Command command) {
        Format5.checkVersion(command);
        switch (command) {
            case Command c when CommandVersions.ofKind(c) > 1 ->
                    laterWriter.accept(out.writeByte(PROTOBUF), c);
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
                for (Placement group : c.groups()) {
                    Fields.writeNode(out, group.primary());
                    Fields.writeNodes(out, group.targets());
                }
            }
            case VolumeCommand.CreateVolume c -> writeCreateVolume(out, c);
            case SnapshotCommand.CreateForEveryHost(var volume) ->
                    write(out.writeByte(CREATE_FOR_EVERY_HOST), volume);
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
            case SnapshotCommand.SetSchedule c when c.schedule().lockSeconds() != 0 ->
                    laterWriter.accept(out.writeByte(PROTOBUF), c);
            case AccessCommand.Administer(var request, var change) -> {
                writeRequest(out, request, ADMINISTER, ADMINISTER_WITH_TOKEN);
                write(out, change);
            }
            case AccessCommand.ConcludeRequest(var request, int status, var answer) -> {
                writeRequest(out, request, CONCLUDE_REQUEST, CONCLUDE_WITH_TOKEN);
                out.writeShort(status);
                AdministrationCodec.writeAnswer(out, answer);
            }
            default -> CommandVariants.write(out, command);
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

    Command read(ByteBuf in) {
        int kind = Wire.readByte(in);
        return switch (kind) {
            case PROTOBUF -> laterReader.apply(in);
            case REGISTER_NODE -> new ClusterCommand.RegisterNode(Fields.readNodeRecord(in));
            case ANNOUNCE -> readAnnounce(in);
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
            case RETURN_NODE -> new ClusterCommand.ReturnNode(Fields.readNodeRecord(in));
            case REGISTER_NODE_WITH_NVME -> new ClusterCommand.RegisterNode(NvmeCodec.readNode(in));
            case RETURN_NODE_WITH_NVME -> new ClusterCommand.ReturnNode(NvmeCodec.readNode(in));
            case REGISTER_NODE_WITH_PORTALS ->
                    new ClusterCommand.RegisterNode(PortalCodec.readNode(in));
            case RETURN_NODE_WITH_PORTALS ->
                    new ClusterCommand.ReturnNode(PortalCodec.readNode(in));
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
                yield ((VolumeCommand.CreateVolume) read(in)).withDurability(Durability.REPLICATED);
            }
            case CREATE_FOR_EVERY_HOST ->
                    switch (in.isReadable() ? in.getByte(in.readerIndex()) : 0) {
                        case CREATE_VOLUME, CREATE_ENCRYPTED_VOLUME, CREATE_REPLICATED_VOLUME ->
                                ((VolumeCommand.CreateVolume) read(in)).withIsForEveryHost(true);
                        case CLONE_VOLUME -> new SnapshotCommand.CreateForEveryHost(read(in));
                        default ->
                                throw new WireFormatException(
                                        "no volume is created for every host");
                    };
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
            case ADMINISTER, ADMINISTER_WITH_TOKEN ->
                    readAdminister(in, kind == ADMINISTER_WITH_TOKEN);
            case CONCLUDE_REQUEST, CONCLUDE_WITH_TOKEN ->
                    new AccessCommand.ConcludeRequest(
                            AdministrationCodec.readRequest(in, kind == CONCLUDE_WITH_TOKEN),
                            Wire.readShort(in),
                            AdministrationCodec.readAnswer(in));
            default -> CommandVariants.read(kind, in);
        };
    }

    /** Reads a command of format version 1 within a later one, which limits the nesting. */
    Command readNested(ByteBuf in) {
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

    private static Command readCreatePool(ByteBuf in, Compression compression) {
        String name = Fields.readText(in);
        int replicas = Wire.readInt(in);
        int inSyncMin = Wire.readInt(in);
        List<Placement> groups =
                Wire.readList(
                        in,
                        Limits.GROUPS_PER_POOL_MAX,
                        () -> new Placement(Fields.readNode(in), Fields.readNodes(in)));
        return new ClusterCommand.CreatePool(name, replicas, inSyncMin, compression, groups);
    }
}
