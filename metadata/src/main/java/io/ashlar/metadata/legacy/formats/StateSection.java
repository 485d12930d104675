package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.access.Access;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.access.DoneRequest;
import io.ashlar.metadata.access.SsoSettings;
import io.ashlar.metadata.backups.BackupBook;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeTraits;
import io.ashlar.metadata.cluster.ScrubMark;
import io.ashlar.metadata.cluster.SiteBook;
import io.ashlar.metadata.health.EventLog;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.hosts.HeldLun;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorBook;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.projects.SettingOwners;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import io.ashlar.metadata.wire.schema.ProtoFields;
import io.ashlar.metadata.wire.schema.ProtoSchema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;

/**
 * What a snapshot's protobuf section holds: all of the control state that is newer than format
 * version 1. Each component is stored in the field of {@code State} with its name, or is flattened
 * (see {@link Format5Schema}).
 */
record StateSection(
        OfAdministration administration,
        OfNodes nodes,
        PoolSection pools,
        OfVolumes volumes,
        OfProjects ofProjects,
        OfMappings mappingBook,
        BackupBook backup,
        List<MirrorPeer> mirrorPeers,
        List<Mirror> mirrors,
        SortedMap<PgId, ScrubMark> scrubs,
        SiteBook sites,
        LockBook locks,
        SortedMap<String, Long> scheduleLocks,
        SortedMap<String, SortedSet<String>> scheduleNames,
        History history,
        List<VolumeId> restoredVolumes,
        boolean isRestoreOpen) {

    static StateSection of(ControlState state) {
        // The fixed layout has holds only if there was a recovery.
        Recovery recovery = state.recovery();
        List<VolumeId> restored =
                recovery.held().keySet().stream().filter(recovery::isRestored).toList();
        return new StateSection(
                OfAdministration.of(state.access(), state.administration()),
                OfNodes.of(state.nodes()),
                PoolSection.of(state),
                OfVolumes.of(state),
                OfProjects.of(state.projects()),
                OfMappings.of(state.mappingBook()),
                state.backups(),
                List.copyOf(state.mirrors().peers().values()),
                List.copyOf(state.mirrors().all().values()),
                state.jobs().scrubs(),
                state.sites(),
                state.locks(),
                Patches.taken(state.schedules(), SnapshotSchedule::lockSeconds, 0L),
                Patches.taken(
                        state.schedules(),
                        SnapshotSchedule::formerNames,
                        Collections.emptySortedSet()),
                state.history(),
                restored,
                recovery.isOpen() && (recovery.generation() == 0 || !restored.isEmpty()));
    }

    /** Completes a state that was read from the fixed layout, where these fields have defaults. */
    ControlState addTo(ControlState fixed) {
        MirrorBook mirrorBook = MirrorBook.of(mirrorPeers, mirrors);
        Patches.require(
                fixed.volumes().keySet().containsAll(mirrorBook.byVolume().keySet()),
                "the mirror of a missing volume");
        Patches.require(
                fixed.volumes().keySet().containsAll(backup.bases().keySet()),
                "the base of a missing volume");
        Patches.require(
                mappingBook.freedLuns().values().stream()
                        .flatMap(List::stream)
                        .allMatch(lun -> lun >= 0 && lun <= Limits.LUN_MAX),
                "a freed LUN is out of range");
        Patches.require(
                mappingBook.heldLuns().values().stream()
                        .flatMap(List::stream)
                        .allMatch(held -> held.lun() >= 0 && held.lun() <= Limits.LUN_MAX),
                "a held LUN is out of range");
        return volumes.addTo(pools.addTo(administration.addTo(fixed)))
                .with()
                .nodes(nodes.addTo(fixed.nodes()))
                .projects(ofProjects.value())
                .mappingBook(mappingBook.value())
                .backups(backup)
                .mirrors(mirrorBook)
                .jobs(fixed.jobs().withScrubs(scrubs))
                .sites(sites)
                .locks(locks)
                .schedules(
                        Patches.applied(
                                Patches.applied(
                                        fixed.schedules(),
                                        scheduleLocks,
                                        SnapshotSchedule::withLockSeconds),
                                scheduleNames,
                                SnapshotSchedule::withFormerNames))
                .history(history)
                .recovery(
                        isRestoreOpen
                                ? fixed.recovery().holdingRestored(restoredVolumes)
                                : fixed.recovery())
                .build();
    }

    record OfAdministration(
            SortedMap<String, String> tokenCreators,
            Optional<SsoSettings> sso,
            int voters,
            FailoverMode failover,
            EventLog events,
            SortedMap<String, NotificationChannel> channels,
            SortedMap<String, String> requestProjects,
            List<AuditEntry> displacedAudit,
            String clusterName) {
        static OfAdministration of(Access access, Administration from) {
            return new OfAdministration(
                    Patches.taken(access.tokens(), ApiToken::creator, ""),
                    access.sso(),
                    from.voters(),
                    from.failover(),
                    from.eventLog(),
                    from.channels(),
                    Patches.taken(from.requests(), DoneRequest::project, ""),
                    from.displacedAudit(),
                    from.clusterName());
        }

        ControlState addTo(ControlState state) {
            Patches.require(Administration.isVoterCount(voters), voters + " voters");
            Access access = state.access();
            var tokens = Patches.applied(access.tokens(), tokenCreators, ApiToken::withCreator);
            var requests =
                    Patches.applied(
                            state.administration().requests(),
                            requestProjects,
                            DoneRequest::withProject);
            return state.withAccess(
                            new Access(tokens, access.nodeKeys(), access.revokedKeys(), sso))
                    .withAdministration(
                            state.administration()
                                    .with()
                                    .voters(voters)
                                    .failover(failover)
                                    .eventLog(events)
                                    .channels(channels)
                                    .requests(requests)
                                    .displacedAudit(displacedAudit)
                                    .clusterName(clusterName)
                                    .build());
        }
    }

    record OfMappings(
            SortedMap<VolumeId, SortedMap<MappingTarget, MappingBook.Entry>> modes,
            SortedSet<String> fencedHosts,
            SortedMap<String, List<Integer>> freedLuns,
            SortedMap<VolumeId, MappingBook.Source> snapshotViews,
            SortedMap<String, List<HeldLun>> heldLuns) {
        static OfMappings of(MappingBook book) {
            return new OfMappings(
                    book.modes(),
                    book.fencedHosts(),
                    book.freedLuns(),
                    book.snapshotViews(),
                    book.heldLuns());
        }

        MappingBook value() {
            return new MappingBook(
                    modes,
                    fencedHosts,
                    freedLuns,
                    snapshotViews,
                    heldLuns,
                    MappingBook.EMPTY.viewers());
        }
    }

    record Device(NodeId node, DeviceId device) {}

    record OfNodes(
            List<Device> drainingDevices,
            List<ClusterCommand.SetRdmaPortals> rdmaPortals,
            List<ProtoSchema.Traits> nodeTraits,
            SortedMap<NodeId, String> nodeSites,
            List<ClusterCommand.SetDeviceClass> deviceClasses) {
        static OfNodes of(SortedMap<NodeId, NodeRecord> nodes) {
            var section =
                    new OfNodes(
                            new ArrayList<>(),
                            new ArrayList<>(),
                            new ArrayList<>(),
                            Patches.taken(nodes, node -> node.settings().site(), ""),
                            new ArrayList<>());
            nodes.values().forEach(section::add);
            return section;
        }

        private void add(NodeRecord node) {
            node.settings()
                    .drainingDevices()
                    .forEach(device -> drainingDevices.add(new Device(node.id(), device)));
            List<String> portals = node.addresses().nvmeRdmaPortals();
            if (!portals.isEmpty()) {
                rdmaPortals.add(new ClusterCommand.SetRdmaPortals(node.process(), portals));
            }
            if (!node.traits().equals(NodeTraits.NONE)) {
                nodeTraits.add(ProtoSchema.Traits.of(node.id(), node.traits()));
            }
            deviceClasses.addAll(ProtoSchema.classesOf(node.id(), node.settings().classes()));
        }

        SortedMap<NodeId, NodeRecord> addTo(SortedMap<NodeId, NodeRecord> nodes) {
            var draining =
                    ProtoFields.grouped(
                            drainingDevices,
                            Device::node,
                            all -> ProtoFields.sortedSet(all, Device::device));
            var classes =
                    ProtoFields.grouped(
                            deviceClasses,
                            ClusterCommand.SetDeviceClass::node,
                            ProtoSchema::byDevice);
            nodes = Patches.applied(nodes, draining, NodeRecord::withDrainingDevices);
            nodes =
                    Patches.applied(
                            nodes,
                            rdmaPortals,
                            each -> each.process().node(),
                            OfNodes::withPortals);
            nodes =
                    Patches.applied(
                            nodes,
                            nodeTraits,
                            ProtoSchema.Traits::node,
                            (node, traits) -> node.withTraits(traits.value()));
            nodes =
                    Patches.applied(
                            nodes,
                            nodeSites,
                            (node, site) -> node.withSettings(node.settings().withSite(site)));
            return Patches.applied(
                    nodes,
                    classes,
                    (node, all) -> node.withSettings(node.settings().withClasses(all)));
        }

        private static NodeRecord withPortals(NodeRecord node, ClusterCommand.SetRdmaPortals rdma) {
            Patches.require(
                    node.process().equals(rdma.process()),
                    "RDMA portals of a process that is not registered");
            return node.withRdmaPortals(rdma.portals());
        }
    }

    record Extras(
            Optional<UUID> origin,
            boolean isDeleted,
            SortedMap<Long, SortedMap<String, String>> snapshots) {
        static final Extras NONE =
                new Extras(Optional.empty(), false, Collections.emptySortedMap());

        static Extras of(VolumeRecord volume) {
            return new Extras(
                    volume.traits().origin(),
                    volume.isDeleted(),
                    Patches.taken(
                            volume.layers().snapshots(),
                            SnapshotRecord::labels,
                            Collections.emptySortedMap()));
        }

        VolumeRecord addTo(VolumeRecord volume) {
            Patches.require(!isDeleted || volume.isTrashed(), "a deleted volume is in use");
            VolumeTraits traits = volume.traits().withOrigin(origin);
            var labeled =
                    Patches.applied(
                            volume.layers().snapshots(), snapshots, SnapshotRecord::withLabels);
            return volume.withLayers(volume.layers().withSnapshots(labeled))
                    .withTraits(isDeleted ? traits.deleted() : traits);
        }
    }

    record OfVolumes(
            SortedMap<VolumeId, Extras> volumeExtras,
            SortedMap<VolumeId, VolumePriority> volumePriorities,
            SortedMap<Integer, Long> poolLatencies) {
        static OfVolumes of(ControlState state) {
            return new OfVolumes(
                    Patches.taken(state.volumes(), Extras::of, Extras.NONE),
                    state.qos().priorities(),
                    state.qos().latencyTargets());
        }

        ControlState addTo(ControlState state) {
            var changed =
                    ProtoFields.list(
                            volumeExtras.entrySet(),
                            each ->
                                    each.getValue()
                                            .addTo(Patches.owner(state.volumes(), each.getKey())));
            return state.withVolumes(changed)
                    .withQos(
                            state.qos()
                                    .withPriorities(volumePriorities)
                                    .withLatencyTargets(poolLatencies));
        }
    }

    record OfProjects(
            SortedMap<String, Projects.Project> projects,
            List<ProjectCommand.AssignHost> projectHosts,
            SettingOwners settingOwners) {
        static OfProjects of(Projects projects) {
            var hosts =
                    ProtoFields.list(
                            projects.hosts().entrySet(),
                            each ->
                                    new ProjectCommand.AssignHost(
                                            each.getValue(), each.getKey(), true));
            return new OfProjects(projects.all(), hosts, projects.owners());
        }

        Projects value() {
            SortedMap<String, String> hosts =
                    ProtoFields.sortedMap(
                            projectHosts,
                            ProjectCommand.AssignHost::host,
                            ProjectCommand.AssignHost::project);
            Patches.require(
                    projects.keySet().containsAll(hosts.values()), "a host of a missing project");
            return new Projects(projects, hosts, settingOwners);
        }
    }
}
