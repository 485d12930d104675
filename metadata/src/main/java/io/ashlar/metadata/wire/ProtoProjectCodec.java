package io.ashlar.metadata.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.projects.SettingOwners;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.SortedMap;
import java.util.TreeMap;

/** The messages of {@code control.proto} about projects. */
final class ProtoProjectCodec {
    private ProtoProjectCodec() {}

    static Proto.Project.Builder toMessage(String name, ProjectAmounts quotas) {
        var message = Proto.Project.newBuilder();
        if (quotas.snapshotBytes() != ProjectAmounts.UNLIMITED) {
            message.setSnapshotBytesMax(quotas.snapshotBytes());
        }
        if (quotas.lockSeconds() != ProjectAmounts.UNLIMITED) {
            message.setLockSecondsMax(quotas.lockSeconds());
        }
        return message.setName(name)
                .setBytesMax(quotas.bytes())
                .setVolumesMax(quotas.volumes())
                .setSnapshotsMax(quotas.snapshots())
                .setHostsMax(quotas.hosts());
    }

    static ProjectAmounts quotas(Proto.Project message) {
        return new ProjectAmounts(
                message.getBytesMax(),
                message.getVolumesMax(),
                message.getSnapshotsMax(),
                message.getHostsMax(),
                message.hasSnapshotBytesMax()
                        ? message.getSnapshotBytesMax()
                        : ProjectAmounts.UNLIMITED,
                message.hasLockSecondsMax()
                        ? message.getLockSecondsMax()
                        : ProjectAmounts.UNLIMITED);
    }

    static void write(Proto.State.Builder message, Projects projects) {
        projects.all()
                .forEach((name, project) ->
                        message.addProjects(
                                toMessage(name, project.quotas()).setIndex(project.index())));
        projects.hosts()
                .forEach((host, project) ->
                        message.addProjectHostsBuilder()
                                .setProject(project)
                                .setHost(host)
                                .setIsMember(true));
        if (!projects.owners().equals(SettingOwners.EMPTY)) {
            message.setSettingOwners(toMessage(projects.owners()));
        }
    }

    static Projects read(Proto.State message) {
        SortedMap<String, Projects.Project> all = new TreeMap<>();
        for (Proto.Project each : message.getProjectsList()) {
            all.put(each.getName(), new Projects.Project(each.getIndex(), quotas(each)));
        }
        SortedMap<String, String> hosts = new TreeMap<>();
        for (Proto.AssignHost each : message.getProjectHostsList()) {
            if (!all.containsKey(each.getProject())) {
                throw new WireFormatException("a host of a missing project");
            }
            hosts.put(each.getHost(), each.getProject());
        }
        return Projects.EMPTY.withAll(all).withHosts(hosts).with(read(message.getSettingOwners()));
    }

    private static Proto.SettingOwners toMessage(SettingOwners owners) {
        var message = Proto.SettingOwners.newBuilder();
        for (var each : owners.qosCeilings().entrySet()) {
            QosLimits limits = each.getValue();
            message.addQosCeilingsBuilder()
                    .setVolume(each.getKey().value())
                    .setIops(limits.iops())
                    .setBytesPerSecond(limits.bytesPerSecond())
                    .setBurstSeconds(limits.burstSeconds());
        }
        for (var each : owners.projectProtections().entrySet()) {
            for (long layer : each.getValue()) {
                message.addProjectProtectionsBuilder()
                        .setVolume(each.getKey().value())
                        .setLayer(layer);
            }
        }
        return message.addAllProjectFences(owners.projectFences())
                .addAllAdminSchedules(owners.adminSchedules())
                .addAllAdminJobs(owners.adminJobs())
                .build();
    }

    private static SettingOwners read(Proto.SettingOwners message) {
        SettingOwners owners = SettingOwners.EMPTY;
        for (Proto.QosCeiling each : message.getQosCeilingsList()) {
            owners =
                    owners.withQosCeiling(
                            new VolumeId(each.getVolume()),
                            new QosLimits(
                                    each.getIops(),
                                    each.getBytesPerSecond(),
                                    each.getBurstSeconds()));
        }
        for (Proto.ProjectProtection each : message.getProjectProtectionsList()) {
            owners =
                    owners.withProjectProtection(
                            new VolumeId(each.getVolume()), each.getLayer(), true);
        }
        for (String host : message.getProjectFencesList()) {
            owners = owners.withProjectFence(host, true);
        }
        for (String schedule : message.getAdminSchedulesList()) {
            owners = owners.withAdminSchedule(schedule, true);
        }
        for (long job : message.getAdminJobsList()) {
            owners = owners.withAdminJob(job, true);
        }
        return owners;
    }

    static void write(Proto.State.Builder message, Administration administration) {
        administration
                .requests()
                .forEach((key, request) -> {
                    if (!request.project().isEmpty()) {
                        message.addRequestProjectsBuilder()
                                .setKey(key)
                                .setProject(request.project());
                    }
                });
        for (AuditEntry entry : administration.displacedAudit()) {
            message.addDisplacedAuditBuilder()
                    .setIndex(entry.index())
                    .setMillis(entry.millis())
                    .setNode(entry.node().value())
                    .setAddress(entry.address())
                    .setUser(entry.user())
                    .setAction(entry.action())
                    .setDetail(entry.detail())
                    .setToken(entry.token());
        }
    }

    /** Adds what {@link #write(Proto.State.Builder, Administration)} wrote. */
    static Administration read(Proto.State message, Administration administration) {
        var requests = new TreeMap<>(administration.requests());
        for (Proto.RequestProject each : message.getRequestProjectsList()) {
            if (requests.computeIfPresent(
                            each.getKey(), (_, request) -> request.withProject(each.getProject()))
                    == null) {
                throw new WireFormatException("the project of a missing request");
            }
        }
        return administration
                .withRequests(requests)
                .withDisplacedAudit(
                        message.getDisplacedAuditList().stream()
                                .map(ProtoProjectCodec::read)
                                .toList());
    }

    private static AuditEntry read(Proto.AuditEntry entry) {
        return new AuditEntry(
                entry.getIndex(),
                entry.getMillis(),
                new NodeId(entry.getNode()),
                entry.getAddress(),
                entry.getUser(),
                entry.getAction(),
                entry.getDetail(),
                entry.getToken());
    }
}
