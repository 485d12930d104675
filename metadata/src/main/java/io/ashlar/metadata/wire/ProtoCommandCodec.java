package io.ashlar.metadata.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.WireFormatException;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ApiToken;
import io.ashlar.metadata.wire.frozen.AccessCodec;
import io.ashlar.metadata.wire.proto.Proto;
import io.netty.buffer.ByteBuf;

/** Converts the commands of {@code control.proto} to and from their records. */
public final class ProtoCommandCodec {
    private ProtoCommandCodec() {}

    public static void write(ByteBuf out, Command.Version2 command) {
        ProtoFields.write(out, toMessage(command));
    }

    static Proto.Command toMessage(Command.Version2 command) {
        Proto.Command.Builder message = Proto.Command.newBuilder();
        switch (command) {
            case Command.IssueToken(var token, var creatorHash) ->
                    message.getIssueTokenBuilder()
                            .setName(token.name())
                            .setRole(token.role().label())
                            .setHash(token.hash())
                            .setCreatedMillis(token.createdMillis())
                            .setExpiresMillis(token.expiresMillis())
                            .setCreator(token.creator())
                            .setCreatorHash(creatorHash);
            case Command.RevokeTokenTree(var name, var spared) ->
                    message.getRevokeTokenTreeBuilder().setName(name).setSpared(spared);
            case Command.MapSnapshot c -> message.setMapSnapshot(ProtoMappingCodec.toMessage(c));
            case Command.MapWithMode c -> message.setMapWithMode(ProtoMappingCodec.toMessage(c));
            case Command.FenceHost(var host, boolean isFenced) ->
                    message.getFenceHostBuilder().setHost(host).setIsFenced(isFenced);
            case Command.KeepMappings(var change) ->
                    message.setKeepMappings(NestedCommands.write(change));
            case Command.InProject(var project, var change) ->
                    message.getInProjectBuilder()
                            .setProject(project)
                            .setChange(NestedCommands.write(change));
            case Command.CreateProject(var project, var quotas) ->
                    message.setCreateProject(ProtoProjectCodec.toMessage(project, quotas));
            case Command.SetQuotas(var project, var quotas) ->
                    message.setSetQuotas(ProtoProjectCodec.toMessage(project, quotas));
            case Command.DeleteProject(var project) -> message.setDeleteProject(project);
            case Command.AssignHost(var project, var host, boolean isMember) ->
                    message.getAssignHostBuilder()
                            .setProject(project)
                            .setHost(host)
                            .setIsMember(isMember);
            case Command.NoteConditions(var present, long millis) ->
                    message.getNoteConditionsBuilder()
                            .addAllPresent(ProtoEventCodec.toMessages(present))
                            .setMillis(millis);
            case Command.SetVoters(int count) -> message.getSetVotersBuilder().setCount(count);
            case Command.SplitPool(int pool, int groups) ->
                    message.getSplitPoolBuilder().setPool(pool).setGroups(groups);
            case Command.SetReplicas(int pool, int replicas, int inSyncMin) ->
                    message.getSetReplicasBuilder()
                            .setPool(pool)
                            .setReplicas(replicas)
                            .setInSyncMin(inSyncMin);
            case Command.RaiseInSyncMin(int pool) ->
                    message.getRaiseInSyncMinBuilder().setPool(pool);
            case Command.CreateLabeled c -> message.setCreateLabeled(ProtoVolumeCodec.toMessage(c));
            case Command.CreateClone c -> message.setCreateClone(ProtoVolumeCodec.toMessage(c));
            case Command.LabelSnapshot c -> message.setLabelSnapshot(ProtoVolumeCodec.toMessage(c));
            case Command.JoinSpans c -> message.setJoinSpans(ProtoVolumeCodec.toMessage(c));
            case Command.DeferVolumeDeletion(var volume, long epoch, long millis) ->
                    message.getDeferVolumeDeletionBuilder()
                            .setVolume(volume.value())
                            .setExpectedAccessEpoch(epoch)
                            .setMillis(millis);
            case Command.DeferSnapshotDeletion(var volume, long layer) ->
                    message.getDeferSnapshotDeletionBuilder()
                            .setVolume(volume.value())
                            .setLayer(layer);
            case Command.Revert(var volume, long epoch, long layer) ->
                    message.getRevertBuilder()
                            .setVolume(volume.value())
                            .setExpectedAccessEpoch(epoch)
                            .setLayer(layer);
            case Command.MoveReplica c -> message.setMoveReplica(ProtoDeviceCodec.toMessage(c));
            case Command.NoteScrubs(var primary, var marks) ->
                    message.getNoteScrubsBuilder()
                            .setPrimary(primary.value())
                            .addAllMarks(ProtoScrubCodec.toMessages(marks));
            case Command.SetBackupRepository c ->
                    message.setSetBackupRepository(ProtoBackupCodec.toMessage(c));
            case Command.DeleteBackupRepository(var name) ->
                    message.setDeleteBackupRepository(name);
            case Command.SetBackupPolicy c ->
                    message.setSetBackupPolicy(ProtoBackupCodec.toMessage(c));
            case Command.DeleteBackupPolicy(var name) -> message.setDeleteBackupPolicy(name);
            case Command.SetBackupStatus c ->
                    message.setSetBackupStatus(ProtoBackupStatusCodec.toMessage(c));
            case Command.BeginBackup c ->
                    message.setBeginBackup(ProtoBackupStatusCodec.toMessage(c));
            case Command.CreateWithBase c ->
                    message.setCreateWithBase(ProtoBackupCodec.toMessage(c));
            case Command.SetMirrorPeer c ->
                    message.setSetMirrorPeer(ProtoMirrorCommandCodec.encode(c));
            case Command.CreateMirror c ->
                    message.setCreateMirror(ProtoMirrorCommandCodec.encode(c));
            case Command.ChangeMirror c ->
                    message.setChangeMirror(ProtoMirrorCommandCodec.encode(c));
            case Command.DeleteMirrorPeer(var name) -> message.setDeleteMirrorPeer(name);
            case Command.DrainDevice c -> message.setDrainDevice(ProtoDeviceCodec.toMessage(c));
            case Command.SetRdmaPortals(var process, var portals) ->
                    message.setSetRdmaPortals(ProtoPortalCodec.toMessage(process, portals));
        }
        return message.build();
    }

    public static Command read(ByteBuf in) {
        Proto.Command message = ProtoFields.read(in, Proto.Command.parser());
        return switch (message.getKindCase()) {
            case ISSUE_TOKEN -> issueToken(message.getIssueToken());
            case REVOKE_TOKEN_TREE ->
                    new Command.RevokeTokenTree(
                            message.getRevokeTokenTree().getName(),
                            message.getRevokeTokenTree().getSpared());
            case MAP_SNAPSHOT -> ProtoMappingCodec.read(message.getMapSnapshot());
            case MAP_WITH_MODE -> ProtoMappingCodec.read(message.getMapWithMode());
            case FENCE_HOST ->
                    new Command.FenceHost(
                            message.getFenceHost().getHost(), message.getFenceHost().getIsFenced());
            case KEEP_MAPPINGS ->
                    new Command.KeepMappings(NestedCommands.read(message.getKeepMappings()));
            case IN_PROJECT ->
                    new Command.InProject(
                            message.getInProject().getProject(),
                            NestedCommands.read(message.getInProject().getChange()));
            case CREATE_PROJECT ->
                    new Command.CreateProject(
                            message.getCreateProject().getName(),
                            ProtoProjectCodec.quotas(message.getCreateProject()));
            case SET_QUOTAS ->
                    new Command.SetQuotas(
                            message.getSetQuotas().getName(),
                            ProtoProjectCodec.quotas(message.getSetQuotas()));
            case DELETE_PROJECT -> new Command.DeleteProject(message.getDeleteProject());
            case ASSIGN_HOST ->
                    new Command.AssignHost(
                            message.getAssignHost().getProject(),
                            message.getAssignHost().getHost(),
                            message.getAssignHost().getIsMember());
            case NOTE_CONDITIONS ->
                    new Command.NoteConditions(
                            ProtoEventCodec.read(message.getNoteConditions().getPresentList()),
                            message.getNoteConditions().getMillis());
            case SET_VOTERS -> new Command.SetVoters(message.getSetVoters().getCount());
            case SPLIT_POOL ->
                    new Command.SplitPool(
                            message.getSplitPool().getPool(), message.getSplitPool().getGroups());
            case SET_REPLICAS ->
                    new Command.SetReplicas(
                            message.getSetReplicas().getPool(),
                            message.getSetReplicas().getReplicas(),
                            message.getSetReplicas().getInSyncMin());
            case RAISE_IN_SYNC_MIN ->
                    new Command.RaiseInSyncMin(message.getRaiseInSyncMin().getPool());
            case CREATE_LABELED -> ProtoVolumeCodec.read(message.getCreateLabeled());
            case CREATE_CLONE -> ProtoVolumeCodec.read(message.getCreateClone());
            case LABEL_SNAPSHOT -> ProtoVolumeCodec.read(message.getLabelSnapshot());
            case JOIN_SPANS -> ProtoVolumeCodec.read(message.getJoinSpans());
            case DEFER_VOLUME_DELETION ->
                    new Command.DeferVolumeDeletion(
                            new VolumeId(message.getDeferVolumeDeletion().getVolume()),
                            message.getDeferVolumeDeletion().getExpectedAccessEpoch(),
                            message.getDeferVolumeDeletion().getMillis());
            case DEFER_SNAPSHOT_DELETION ->
                    new Command.DeferSnapshotDeletion(
                            new VolumeId(message.getDeferSnapshotDeletion().getVolume()),
                            message.getDeferSnapshotDeletion().getLayer());
            case REVERT ->
                    new Command.Revert(
                            new VolumeId(message.getRevert().getVolume()),
                            message.getRevert().getExpectedAccessEpoch(),
                            message.getRevert().getLayer());
            case MOVE_REPLICA -> ProtoDeviceCodec.read(message.getMoveReplica());
            case NOTE_SCRUBS ->
                    new Command.NoteScrubs(
                            new NodeId(message.getNoteScrubs().getPrimary()),
                            ProtoScrubCodec.read(message.getNoteScrubs().getMarksList()));
            case DRAIN_DEVICE -> ProtoDeviceCodec.read(message.getDrainDevice());
            case SET_BACKUP_REPOSITORY -> ProtoBackupCodec.read(message.getSetBackupRepository());
            case DELETE_BACKUP_REPOSITORY ->
                    new Command.DeleteBackupRepository(message.getDeleteBackupRepository());
            case SET_BACKUP_POLICY -> ProtoBackupCodec.read(message.getSetBackupPolicy());
            case DELETE_BACKUP_POLICY ->
                    new Command.DeleteBackupPolicy(message.getDeleteBackupPolicy());
            case SET_BACKUP_STATUS -> ProtoBackupStatusCodec.read(message.getSetBackupStatus());
            case BEGIN_BACKUP -> ProtoBackupStatusCodec.read(message.getBeginBackup());
            case CREATE_WITH_BASE -> ProtoBackupCodec.read(message.getCreateWithBase());
            case SET_RDMA_PORTALS -> ProtoPortalCodec.read(message.getSetRdmaPortals());
            case SET_MIRROR_PEER -> ProtoMirrorCommandCodec.decode(message.getSetMirrorPeer());
            case CREATE_MIRROR -> ProtoMirrorCommandCodec.decode(message.getCreateMirror());
            case CHANGE_MIRROR -> ProtoMirrorCommandCodec.decode(message.getChangeMirror());
            case DELETE_MIRROR_PEER -> new Command.DeleteMirrorPeer(message.getDeleteMirrorPeer());
            case KIND_NOT_SET -> throw new WireFormatException("a command without a kind");
        };
    }

    private static Command issueToken(Proto.IssueToken message) {
        return new Command.IssueToken(
                new ApiToken(
                        message.getName(),
                        AccessCodec.role(message.getRole()),
                        message.getHash(),
                        message.getCreatedMillis(),
                        message.getExpiresMillis(),
                        message.getCreator()),
                message.getCreatorHash());
    }
}
