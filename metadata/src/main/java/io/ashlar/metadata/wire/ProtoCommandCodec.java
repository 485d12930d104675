package io.ashlar.metadata.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.wire.frozen.AccessCodec;
import io.ashlar.metadata.wire.proto.Proto;
import io.netty.buffer.ByteBuf;
import java.util.Collections;

/** Converts the commands of {@code control.proto} to and from their records. */
public final class ProtoCommandCodec {
    private ProtoCommandCodec() {}

    public static void write(ByteBuf out, Command command) {
        ProtoFields.write(out, toMessage(command));
    }

    static Proto.Command toMessage(Command command) {
        Proto.Command.Builder message = Proto.Command.newBuilder();
        switch (command) {
            case AccessCommand.IssueToken(var token, var creatorHash) ->
                    message.getIssueTokenBuilder()
                            .setName(token.name())
                            .setRole(token.role().label())
                            .setHash(token.hash())
                            .setCreatedMillis(token.createdMillis())
                            .setExpiresMillis(token.expiresMillis())
                            .setCreator(token.creator())
                            .setCreatorHash(creatorHash);
            case AccessCommand.RevokeTokenTree(var name, var spared) ->
                    message.getRevokeTokenTreeBuilder().setName(name).setSpared(spared);
            case SnapshotCommand.MapSnapshot c ->
                    message.setMapSnapshot(ProtoMappingCodec.toMessage(c));
            case HostCommand.MapWithMode c ->
                    message.setMapWithMode(ProtoMappingCodec.toMessage(c));
            case HostCommand.FenceHost(var host, boolean isFenced) ->
                    message.getFenceHostBuilder().setHost(host).setIsFenced(isFenced);
            case HostCommand.KeepMappings(var change) ->
                    message.setKeepMappings(NestedCommands.write(change));
            case ProjectCommand.InProject(var project, var change) ->
                    message.getInProjectBuilder()
                            .setProject(project)
                            .setChange(NestedCommands.write(change));
            case ProjectCommand.CreateProject(var project, var quotas) ->
                    message.setCreateProject(ProtoProjectCodec.toMessage(project, quotas));
            case ProjectCommand.SetQuotas(var project, var quotas) ->
                    message.setSetQuotas(ProtoProjectCodec.toMessage(project, quotas));
            case ProjectCommand.DeleteProject(var project) -> message.setDeleteProject(project);
            case ProjectCommand.AssignHost(var project, var host, boolean isMember) ->
                    message.getAssignHostBuilder()
                            .setProject(project)
                            .setHost(host)
                            .setIsMember(isMember);
            case HealthCommand.NoteConditions(var present, long millis) ->
                    message.getNoteConditionsBuilder()
                            .addAllPresent(ProtoEventCodec.toMessages(present))
                            .setMillis(millis);
            case ClusterCommand.SetVoters(int count) ->
                    message.getSetVotersBuilder().setCount(count);
            case ClusterCommand.SplitPool(int pool, int groups) ->
                    message.getSplitPoolBuilder().setPool(pool).setGroups(groups);
            case ClusterCommand.SetReplicas(int pool, int replicas, int inSyncMin) ->
                    message.getSetReplicasBuilder()
                            .setPool(pool)
                            .setReplicas(replicas)
                            .setInSyncMin(inSyncMin);
            case ClusterCommand.RaiseInSyncMin(int pool) ->
                    message.getRaiseInSyncMinBuilder().setPool(pool);
            case SnapshotCommand.CreateLabeled(var creation, var labels) ->
                    message.setCreateLabeled(ProtoVolumeCodec.toMessage(creation, labels));
            case VolumeCommand.CreateVolume c ->
                    message.setCreateLabeled(
                            ProtoVolumeCodec.toMessage(
                                    c.labeled(Collections.emptySortedMap()), c.labels()));
            case SnapshotCommand.CreateClone c ->
                    message.setCreateClone(ProtoVolumeCodec.toMessage(c));
            case SnapshotCommand.LabelSnapshot c ->
                    message.setLabelSnapshot(ProtoVolumeCodec.toMessage(c));
            case VolumeCommand.JoinSpans c -> message.setJoinSpans(ProtoVolumeCodec.toMessage(c));
            case VolumeCommand.DeferVolumeDeletion(var volume, long epoch, long millis) ->
                    message.getDeferVolumeDeletionBuilder()
                            .setVolume(volume.value())
                            .setExpectedAccessEpoch(epoch)
                            .setMillis(millis);
            case SnapshotCommand.DeferSnapshotDeletion(var volume, long layer) ->
                    message.getDeferSnapshotDeletionBuilder()
                            .setVolume(volume.value())
                            .setLayer(layer);
            case SnapshotCommand.Revert(var volume, long epoch, long layer) ->
                    message.getRevertBuilder()
                            .setVolume(volume.value())
                            .setExpectedAccessEpoch(epoch)
                            .setLayer(layer);
            case ClusterCommand.MoveReplica c ->
                    message.setMoveReplica(ProtoDeviceCodec.toMessage(c));
            case ClusterCommand.NoteScrubs(var primary, var marks) ->
                    message.getNoteScrubsBuilder()
                            .setPrimary(primary.value())
                            .addAllMarks(ProtoGroupCodec.toMessages(marks));
            case BackupCommand.SetBackupRepository c ->
                    message.setSetBackupRepository(ProtoBackupCodec.toMessage(c));
            case BackupCommand.DeleteBackupRepository(var name) ->
                    message.setDeleteBackupRepository(name);
            case BackupCommand.SetBackupPolicy c ->
                    message.setSetBackupPolicy(ProtoBackupCodec.toMessage(c));
            case BackupCommand.DeleteBackupPolicy(var name) -> message.setDeleteBackupPolicy(name);
            case BackupCommand.SetBackupStatus c ->
                    message.setSetBackupStatus(ProtoBackupStatusCodec.toMessage(c));
            case BackupCommand.BeginBackup c ->
                    message.setBeginBackup(ProtoBackupStatusCodec.toMessage(c));
            case BackupCommand.CreateWithBase c ->
                    message.setCreateWithBase(ProtoBackupCodec.toMessage(c));
            case MirrorCommand.SetMirrorPeer c ->
                    message.setSetMirrorPeer(ProtoMirrorCommandCodec.encode(c));
            case MirrorCommand.CreateMirror c ->
                    message.setCreateMirror(ProtoMirrorCommandCodec.encode(c));
            case MirrorCommand.ChangeMirror c ->
                    message.setChangeMirror(ProtoMirrorCommandCodec.encode(c));
            case MirrorCommand.DeleteMirrorPeer(var name) -> message.setDeleteMirrorPeer(name);
            case ClusterCommand.DrainDevice c ->
                    message.setDrainDevice(ProtoDeviceCodec.toMessage(c));
            case ClusterCommand.SetRdmaPortals(var process, var portals) ->
                    message.setSetRdmaPortals(ProtoDeviceCodec.toMessage(process, portals));
            case ClusterCommand.SetCoding c -> message.setSetCoding(ProtoCodingCodec.toMessage(c));
            case ClusterCommand.PlaceFragments c ->
                    message.setPlaceFragments(ProtoCodingCodec.toMessage(c));
            case ClusterCommand.ReportStripes c ->
                    message.setReportStripes(ProtoCodingCodec.toMessage(c));
            case ClusterCommand.ReportRemnants c ->
                    message.setReportRemnants(ProtoCodingCodec.toMessage(c.report()));
            case ClusterCommand.ReportInventory c ->
                    message.setReportInventory(ProtoInventoryCodec.toMessage(c));
            case ClusterCommand.ReportDamage c ->
                    message.setReportDamage(ProtoInventoryCodec.toMessage(c));
            case ClusterCommand.ReportHolders c ->
                    message.setReportHolders(ProtoInventoryCodec.toMessage(c));
            case ClusterCommand.DiscardNode c -> message.setDiscardNode(c.node().value());
            case VolumeCommand.OpenLayer(var volume, long epoch) ->
                    message.getOpenLayerBuilder()
                            .setVolume(volume.value())
                            .setExpectedAccessEpoch(epoch);
            case ClusterCommand.DescribeNode c ->
                    message.setDescribeNode(ProtoLayoutCodec.toMessage(c));
            case ClusterCommand.SetNodeSite(var node, var site) ->
                    message.getSetNodeSiteBuilder().setNode(node.value()).setSite(site);
            case ClusterCommand.SetDeviceClass(var node, var device, var deviceClass) ->
                    message.setSetDeviceClass(
                            ProtoLayoutCodec.toMessage(node, device, deviceClass));
            case ClusterCommand.CreatePoolWithLayout(var create, var layout) ->
                    message.setCreatePoolWithLayout(ProtoLayoutCodec.toMessage(create, layout));
            case ClusterCommand.SetLayout(var replicas, var layout) ->
                    message.setSetLayout(ProtoLayoutCodec.toMessage(replicas, layout));
            case VolumeCommand.PrioritizeVolume(var volume, var priority) ->
                    message.setPrioritizeVolume(ProtoVolumeCodec.toMessage(volume, priority));
            case ClusterCommand.SetPoolLatency(int pool, long micros) ->
                    message.getSetPoolLatencyBuilder().setPool(pool).setMicros(micros);
            case ClusterCommand.ResumeGroup c ->
                    message.setResumeGroup(ProtoGroupCodec.toMessage(c));
            case ClusterCommand.DemotePrimary c ->
                    message.setDemotePrimary(ProtoGroupCodec.toMessage(c));
            case ClusterCommand.ReportDivergence(var node) ->
                    message.setReportDivergence(node.value());
            case ClusterCommand.SetFailover(var mode) -> message.setSetFailover(mode.label());
            case ClusterCommand.PreferSite(var site) -> message.setPreferSite(site);
            case LockCommand c -> ProtoLockCodec.write(message, c);
            case SnapshotCommand.SetSchedule c ->
                    message.setSetLockingSchedule(ProtoLockCodec.toMessage(c));
            case HealthCommand.SetChannel c -> message.setSetChannel(ProtoEventCodec.toMessage(c));
            case HealthCommand.NoteDelivery c ->
                    message.setNoteDelivery(ProtoEventCodec.toMessage(c));
            case AccessCommand.SetSso(var settings) ->
                    message.setSetSso(ProtoSsoCodec.toMessage(settings));
            case AccessCommand.ResealClientSecret reseal ->
                    message.setResealClientSecret(ProtoSsoCodec.toMessage(reseal));
            case HostCommand.SetHostSite(var host, var site) ->
                    message.getSetHostSiteBuilder().setHost(host).setSite(site);
            default -> throw new IllegalArgumentException("no encoding for " + command.getClass());
        }
        return message.build();
    }

    public static Command read(ByteBuf in) {
        Proto.Command message = ProtoFields.read(in, Proto.Command.parser());
        return switch (message.getKindCase()) {
            case ISSUE_TOKEN -> issueToken(message.getIssueToken());
            case REVOKE_TOKEN_TREE ->
                    new AccessCommand.RevokeTokenTree(
                            message.getRevokeTokenTree().getName(),
                            message.getRevokeTokenTree().getSpared());
            case MAP_SNAPSHOT -> ProtoMappingCodec.read(message.getMapSnapshot());
            case MAP_WITH_MODE -> ProtoMappingCodec.read(message.getMapWithMode());
            case FENCE_HOST ->
                    new HostCommand.FenceHost(
                            message.getFenceHost().getHost(), message.getFenceHost().getIsFenced());
            case KEEP_MAPPINGS ->
                    new HostCommand.KeepMappings(NestedCommands.read(message.getKeepMappings()));
            case IN_PROJECT ->
                    new ProjectCommand.InProject(
                            message.getInProject().getProject(),
                            NestedCommands.read(message.getInProject().getChange()));
            case CREATE_PROJECT ->
                    new ProjectCommand.CreateProject(
                            message.getCreateProject().getName(),
                            ProtoProjectCodec.quotas(message.getCreateProject()));
            case SET_QUOTAS ->
                    new ProjectCommand.SetQuotas(
                            message.getSetQuotas().getName(),
                            ProtoProjectCodec.quotas(message.getSetQuotas()));
            case DELETE_PROJECT -> new ProjectCommand.DeleteProject(message.getDeleteProject());
            case ASSIGN_HOST ->
                    new ProjectCommand.AssignHost(
                            message.getAssignHost().getProject(),
                            message.getAssignHost().getHost(),
                            message.getAssignHost().getIsMember());
            case NOTE_CONDITIONS ->
                    new HealthCommand.NoteConditions(
                            ProtoEventCodec.read(message.getNoteConditions().getPresentList()),
                            message.getNoteConditions().getMillis());
            case SET_VOTERS -> new ClusterCommand.SetVoters(message.getSetVoters().getCount());
            case SPLIT_POOL ->
                    new ClusterCommand.SplitPool(
                            message.getSplitPool().getPool(), message.getSplitPool().getGroups());
            case SET_REPLICAS ->
                    new ClusterCommand.SetReplicas(
                            message.getSetReplicas().getPool(),
                            message.getSetReplicas().getReplicas(),
                            message.getSetReplicas().getInSyncMin());
            case RAISE_IN_SYNC_MIN ->
                    new ClusterCommand.RaiseInSyncMin(message.getRaiseInSyncMin().getPool());
            case CREATE_LABELED -> ProtoVolumeCodec.read(message.getCreateLabeled());
            case CREATE_CLONE -> ProtoVolumeCodec.read(message.getCreateClone());
            case LABEL_SNAPSHOT -> ProtoVolumeCodec.read(message.getLabelSnapshot());
            case JOIN_SPANS -> ProtoVolumeCodec.read(message.getJoinSpans());
            case DEFER_VOLUME_DELETION ->
                    new VolumeCommand.DeferVolumeDeletion(
                            new VolumeId(message.getDeferVolumeDeletion().getVolume()),
                            message.getDeferVolumeDeletion().getExpectedAccessEpoch(),
                            message.getDeferVolumeDeletion().getMillis());
            case DEFER_SNAPSHOT_DELETION ->
                    new SnapshotCommand.DeferSnapshotDeletion(
                            new VolumeId(message.getDeferSnapshotDeletion().getVolume()),
                            message.getDeferSnapshotDeletion().getLayer());
            case REVERT ->
                    new SnapshotCommand.Revert(
                            new VolumeId(message.getRevert().getVolume()),
                            message.getRevert().getExpectedAccessEpoch(),
                            message.getRevert().getLayer());
            case MOVE_REPLICA -> ProtoDeviceCodec.read(message.getMoveReplica());
            case NOTE_SCRUBS ->
                    new ClusterCommand.NoteScrubs(
                            new NodeId(message.getNoteScrubs().getPrimary()),
                            ProtoGroupCodec.read(message.getNoteScrubs().getMarksList()));
            case DRAIN_DEVICE -> ProtoDeviceCodec.read(message.getDrainDevice());
            case SET_BACKUP_REPOSITORY -> ProtoBackupCodec.read(message.getSetBackupRepository());
            case DELETE_BACKUP_REPOSITORY ->
                    new BackupCommand.DeleteBackupRepository(message.getDeleteBackupRepository());
            case SET_BACKUP_POLICY -> ProtoBackupCodec.read(message.getSetBackupPolicy());
            case DELETE_BACKUP_POLICY ->
                    new BackupCommand.DeleteBackupPolicy(message.getDeleteBackupPolicy());
            case SET_BACKUP_STATUS -> ProtoBackupStatusCodec.read(message.getSetBackupStatus());
            case BEGIN_BACKUP -> ProtoBackupStatusCodec.read(message.getBeginBackup());
            case CREATE_WITH_BASE -> ProtoBackupCodec.read(message.getCreateWithBase());
            case SET_RDMA_PORTALS -> ProtoDeviceCodec.read(message.getSetRdmaPortals());
            case SET_MIRROR_PEER -> ProtoMirrorCommandCodec.decode(message.getSetMirrorPeer());
            case CREATE_MIRROR -> ProtoMirrorCommandCodec.decode(message.getCreateMirror());
            case CHANGE_MIRROR -> ProtoMirrorCommandCodec.decode(message.getChangeMirror());
            case DELETE_MIRROR_PEER ->
                    new MirrorCommand.DeleteMirrorPeer(message.getDeleteMirrorPeer());
            case SET_CODING -> ProtoCodingCodec.read(message.getSetCoding());
            case PLACE_FRAGMENTS -> ProtoCodingCodec.read(message.getPlaceFragments());
            case REPORT_STRIPES -> ProtoCodingCodec.read(message.getReportStripes());
            case REPORT_REMNANTS ->
                    new ClusterCommand.ReportRemnants(
                            ProtoCodingCodec.read(message.getReportRemnants()));
            case REPORT_INVENTORY -> ProtoInventoryCodec.read(message.getReportInventory());
            case REPORT_DAMAGE -> ProtoInventoryCodec.read(message.getReportDamage());
            case REPORT_HOLDERS -> ProtoInventoryCodec.read(message.getReportHolders());
            case DISCARD_NODE ->
                    new ClusterCommand.DiscardNode(new NodeId(message.getDiscardNode()));
            case OPEN_LAYER ->
                    new VolumeCommand.OpenLayer(
                            new VolumeId(message.getOpenLayer().getVolume()),
                            message.getOpenLayer().getExpectedAccessEpoch());
            case DESCRIBE_NODE -> ProtoLayoutCodec.read(message.getDescribeNode());
            case SET_NODE_SITE ->
                    new ClusterCommand.SetNodeSite(
                            new NodeId(message.getSetNodeSite().getNode()),
                            message.getSetNodeSite().getSite());
            case SET_DEVICE_CLASS -> ProtoLayoutCodec.read(message.getSetDeviceClass());
            case CREATE_POOL_WITH_LAYOUT ->
                    ProtoLayoutCodec.readCreation(message.getCreatePoolWithLayout());
            case SET_LAYOUT -> ProtoLayoutCodec.readChange(message.getSetLayout());
            case PRIORITIZE_VOLUME -> ProtoVolumeCodec.read(message.getPrioritizeVolume());
            case SET_POOL_LATENCY ->
                    new ClusterCommand.SetPoolLatency(
                            message.getSetPoolLatency().getPool(),
                            message.getSetPoolLatency().getMicros());
            case RESUME_GROUP -> ProtoGroupCodec.read(message.getResumeGroup());
            case DEMOTE_PRIMARY -> ProtoGroupCodec.read(message.getDemotePrimary());
            case REPORT_DIVERGENCE ->
                    new ClusterCommand.ReportDivergence(new NodeId(message.getReportDivergence()));
            case SET_FAILOVER ->
                    new ClusterCommand.SetFailover(
                            ProtoStateCodec.failover(message.getSetFailover()));
            case PREFER_SITE -> new ClusterCommand.PreferSite(message.getPreferSite());
            case LOCK_SNAPSHOT,
                    TAKE_LOCKED,
                    SET_LOCKING_SCHEDULE,
                    SET_LOCK,
                    DELAY_CHANGE,
                    CANCEL_CHANGE,
                    VOTE_RELEASE,
                    RUN_SCHEDULE,
                    ADVANCE_LOCK_CLOCK ->
                    ProtoLockCodec.read(message);
            case SET_CHANNEL -> ProtoEventCodec.read(message.getSetChannel());
            case NOTE_DELIVERY -> ProtoEventCodec.read(message.getNoteDelivery());
            case RESEAL_CLIENT_SECRET -> ProtoSsoCodec.read(message.getResealClientSecret());
            case SET_SSO -> new AccessCommand.SetSso(ProtoSsoCodec.read(message.getSetSso()));
            case SET_HOST_SITE ->
                    new HostCommand.SetHostSite(
                            message.getSetHostSite().getHost(), message.getSetHostSite().getSite());
            case KIND_NOT_SET -> throw new WireFormatException("a command without a kind");
        };
    }

    private static Command issueToken(Proto.IssueToken message) {
        return new AccessCommand.IssueToken(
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
