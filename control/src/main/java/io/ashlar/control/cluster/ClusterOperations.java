package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Health;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.IndexSpace;
import io.ashlar.chunkstore.Space;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.control.checks.HealthChecks;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.core.LocalDevices;
import io.ashlar.control.core.LocalKeys;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.control.core.LocalStatus;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Peers;
import io.ashlar.control.core.Waits;
import io.ashlar.control.views.ClusterViews;
import io.ashlar.control.views.CodingViews;
import io.ashlar.control.views.CopyingViews;
import io.ashlar.control.views.HealthRules;
import io.ashlar.control.views.JobViews;
import io.ashlar.control.views.LayoutViews;
import io.ashlar.control.views.LinkViews;
import io.ashlar.control.views.ProjectStatus;
import io.ashlar.control.views.ScrubViews;
import io.ashlar.control.views.UpgradeViews;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Read-only requests for status, nodes and placement groups. They work without a leader. */
public record ClusterOperations(
        ControlAccess control,
        ProcessId process,
        LocalRaft raft,
        LocalDevices localDevices,
        LocalStatus localStatus,
        Supplier<LocalKeys> localKeys,
        Peers peers) {
    private static final Duration HEARTBEAT_WAIT_MAX = Duration.ofSeconds(1);
    private static final Duration HEARTBEAT_POLL = Duration.ofMillis(50);

    /** Queries every node's local status; this node's is read directly. */
    public Map<NodeId, Schemas.Local> answers(ControlState state) {
        NodeId self = process.node();
        List<NodeRecord> others = Peers.others(state.nodes().values(), self);
        Map<NodeId, Schemas.Local> answers = peers.ask(others);
        answers.put(self, local());
        return answers;
    }

    public ClusterViews views(ControlState state) {
        Map<NodeId, Schemas.Local> answers = answers(state);
        return new ClusterViews(state, answers, raft.voters(), heard(state, answers));
    }

    /**
     * The nodes whose API has not answered, but which answer a heartbeat that is sent after this
     * call. An earlier heartbeat would also count a process that has just died.
     */
    private Set<NodeId> heard(ControlState state, Map<NodeId, Schemas.Local> answers) {
        List<ProcessId> waiting =
                state.nodes().values().stream()
                        .filter(node -> !answers.containsKey(node.id()))
                        .map(NodeRecord::process)
                        .filter(other -> localStatus.hasHeartbeat(other, HEARTBEAT_WAIT_MAX))
                        .collect(Collectors.toCollection(ArrayList::new));
        Set<NodeId> heard = new TreeSet<>();
        Duration waited = Duration.ZERO;
        while (!waiting.isEmpty() && waited.compareTo(HEARTBEAT_WAIT_MAX) < 0) {
            if (!Waits.sleep(control.env().clock(), HEARTBEAT_POLL.toNanos())) {
                break;
            }
            waited = waited.plus(HEARTBEAT_POLL);
            for (ProcessId other : List.copyOf(waiting)) {
                if (localStatus.hasHeartbeat(other, waited)) {
                    waiting.remove(other);
                    heard.add(other.node());
                }
            }
        }
        return heard;
    }

    /** Queries all nodes for the health checks. */
    public ClusterSurvey survey(ControlState state) {
        long askedMillis = control.env().millis();
        Map<NodeId, Schemas.Local> answers = answers(state);
        Set<NodeId> voters = raft.voters();
        Set<NodeId> heard = heard(state, answers);
        ClusterViews views = new ClusterViews(state, answers, voters, heard);
        return new ClusterSurvey(
                process.node(),
                control.isInTouch(),
                state,
                answers,
                heard,
                views.nodes(),
                voters,
                views.groupsByPool(),
                LinkViews.lost(answers.values()),
                state.jobs().all().values().stream().map(job -> JobViews.of(state, job)).toList(),
                askedMillis,
                control.env().millis());
    }

    public Schemas.Local local() {
        ControlState state = control.newest();
        List<String> stalled = localStatus.stalled();
        return new Schemas.Local(
                state.clusterId(),
                process.node().value(),
                HealthRules.hex(process.incarnation()),
                control.isInTouch(),
                control.isLeader(),
                localStatus.isReady(),
                state.index(),
                localDevices.all().stream().map(device -> device(device, state)).toList(),
                ScrubViews.of(localStatus.scrubs(), state),
                new Schemas.NodeKeys(
                        localKeys.get().keys().ids().stream().map(KeyId::toString).toList(),
                        localKeys.get().problem().orElse(null)),
                LinkViews.view(localStatus.links().lost()),
                stalled.isEmpty() ? null : stalled,
                localStatus.dataLinks().stream().map(LinkViews::dataLink).toList(),
                localStatus.conditions(),
                control.env().millis(),
                raft.canVote(),
                localStatus.copying().orElse(null),
                CodingViews.of(localDevices.encodedSpace()),
                ClusterViews.nameOf(state));
    }

    private Schemas.Device device(LocalDevice device, ControlState state) {
        NodeRecord node = state.nodes().get(process.node());
        long replicas =
                state.placementGroups().values().stream()
                        .map(group -> group.members().get(process.node()))
                        .filter(member -> member != null && member.device().equals(device.id()))
                        .count();
        boolean isDraining = node != null && node.isDraining(device.id());
        if (isDraining) {
            // A learner may become the only copy, after the operator has seen "drained".
            replicas += localDevices.replicasOutOfSync(device.id(), state);
        }
        Space space = device.device().map(ChunkDevice::space).orElse(null);
        String failure =
                device.failure()
                        .or(() -> device.device().flatMap(ChunkDevice::failure))
                        .orElse(null);
        Optional<IndexSpace> index = device.device().flatMap(ChunkDevice::indexSpace);
        List<Schemas.Disk> disks = localDevices.disks(device.id());
        return new Schemas.Device(
                device.id().value(),
                space == null ? null : space.capacityBytes(),
                space == null ? null : space.usedBytes(),
                space != null && space.writable() && failure == null,
                space != null && space.freePercent() <= 100 - localDevices.nearlyFullPercent(),
                failure,
                device.directory().toString(),
                space == null ? null : space.fileSystem().usedBytes(),
                space == null ? null : space.fileSystem().freeBytes(),
                device.device().map(ChunkDevice::formerBytes).orElse(null),
                space == null ? null : space.sizeBytes(),
                (int) replicas,
                isDraining,
                CodingViews.anyPool(state, coding -> coding.holders().containsKey(device.id())),
                LayoutViews.classOf(node, device.id()),
                (failure == null
                                ? device.indexDirectory()
                                : device.indexDisk()
                                        .map(disk -> disk.resolve(device.id().toString())))
                        .map(Path::toString)
                        .orElse(null),
                disks.isEmpty() ? null : disks,
                space != null && space.hasHeadroom() && failure == null,
                index.map(each -> each.isNearlyFull(localDevices.nearlyFullPercent())).orElse(null),
                index.map(IndexSpace::isFull).orElse(null),
                device.foreignVolumes().isPresent() ? true : null);
    }

    /** The status as the caller's project may see it. */
    public Schemas.Status status() {
        return ProjectStatus.of(wholeStatus(), control.unfiltered());
    }

    private Schemas.Status wholeStatus() {
        ControlState view = control.newestKnown();
        ControlState stored = localStatus.storedState();
        boolean isLoaded =
                view.isFounded()
                        || control.isInTouch()
                        || !stored.isInitialized()
                        || view.index() > stored.index();
        ControlState state = isLoaded ? view : withThisProcess(stored);
        ClusterSurvey survey = survey(state);
        Map<NodeId, Schemas.Local> answers = survey.answers();
        ClusterViews views = new ClusterViews(state, answers, raft.voters(), survey.heard());
        Schemas.Groups groups = views.groups();
        boolean hasStall = answers.values().stream().anyMatch(answer -> answer.stalled() != null);
        Health health =
                !control.isInTouch() || groups.unavailable() > 0 || groups.total() == 0
                        ? Health.UNAVAILABLE
                        : groups.degraded() > 0 || hasStall ? Health.DEGRADED : Health.HEALTHY;
        Integer leader =
                answers.values().stream()
                        .filter(Schemas.Local::leader)
                        .map(Schemas.Local::node)
                        .findFirst()
                        .orElse(null);
        Schemas.HealthReport report = HealthChecks.report(survey);
        return new Schemas.Status(
                state.clusterId(),
                localStatus.targetName(),
                health,
                process.node().value(),
                control.isInTouch(),
                leader,
                raft.term(),
                state.index(),
                survey.nodes(),
                views.pools(),
                groups,
                views.volumes(),
                views.space(),
                HealthChecks.warnings(report),
                views.openJobs(),
                LinkViews.view(survey.lostLinks()),
                UpgradeViews.formats(state),
                CopyingViews.of(state, answers.values()),
                state.nodes().values().stream().anyMatch(NodeRecord::hasNvme)
                        ? localStatus.subsystemNqn()
                        : null,
                state.highestNodeId(),
                control.timers().label(),
                report.status(),
                HealthChecks.codes(report),
                ClusterViews.nameOf(state));
    }

    /** A stored state has this node's former process, which would be shown as down. */
    private ControlState withThisProcess(ControlState stored) {
        NodeRecord self = stored.nodes().get(process.node());
        return self == null ? stored : stored.withNode(self.withIncarnation(process.incarnation()));
    }

    public List<Schemas.Node> nodes() {
        return views(control.newestKnown()).nodes().stream().map(ProjectStatus::of).toList();
    }

    /** One node; works without a leader if the local view has the node. */
    public Schemas.Node node(String text) {
        ControlState near = control.newestKnown();
        boolean isKnown =
                near.nodes().keySet().stream()
                        .anyMatch(id -> text.equals(Integer.toString(id.value())));
        ControlState state = isKnown ? near : control.current();
        return views(state).node(Lookup.node(state, text));
    }

    public List<Schemas.Group> groups() {
        return views(control.newestKnown()).groupList();
    }
}
