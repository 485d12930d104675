package io.ashlar.metadata.wire;

import io.ashlar.common.WireFormatException;
import io.ashlar.metadata.state.ProjectAmounts;
import io.ashlar.metadata.state.Projects;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.SortedMap;
import java.util.TreeMap;

/** The messages of {@code control.proto} about projects. */
final class ProtoProjectCodec {
    private ProtoProjectCodec() {}

    static Proto.Project.Builder toMessage(String name, ProjectAmounts quotas) {
        return Proto.Project.newBuilder()
                .setName(name)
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
                message.getHostsMax());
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
        return Projects.EMPTY.withAll(all).withHosts(hosts);
    }
}
