package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Health;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.IndexSpace;
import io.ashlar.chunkstore.Space;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.control.checks.ClusterSurvey;
import io.ashlar.control.checks.HealthChecks;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.core.LocalNode;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Peers;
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
import java.util.stream.Collectors;

/** Read-only requests for status, nodes and placement groups. They work without a leader. */
public final class ClusterOperations {
    private static final Duration HEARTBEAT_WAIT_MAX = Duration.ofSeconds(1);
    private static final Duration HEARTBEAT_POLL = Duration.ofMillis(50);

    private final ControlAccess control;
    private final LocalNode local;
    private final Peers peers;

    public ClusterOperations(ControlAccess control, LocalNode local, Peers peers) {
        this.control = control;
        this.local = local;
        this.peers = peers;
    }

    /** Queries every node's local status; this node's is read directly. */
    public Map<NodeId, Schemas.Local> answers(ControlState state) {
        NodeId self = local.self().node();
        List<NodeRecord> others =
                state.nodes().values().stream().filter(n -> !n.id().equals(self)).toList();
        Map<NodeId, Schemas.Local> answers = peers.ask(others);
        answers.put(self, local());
        return answers;
    }

    public ClusterViews views(ControlState state) {
        Map<NodeId, Schemas.Local> answers = answers(state);
        return new ClusterViews(state, answers, local.voters(), heard(state, answers));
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
                        .filter(process -> local.hasHeartbeat(process, HEARTBEAT_WAIT_MAX))
                        .collect(Collectors.toCollection(ArrayList::new));
        Set<NodeId> heard = new TreeSet<>();
        Duration waited = Duration.ZERO;
        while (!waiting.isEmpty() && waited.compareTo(HEARTBEAT_WAIT_MAX) < 0) {
            try {
                control.env().clock().sleep(HEARTBEAT_POLL.toNanos());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
            waited = waited.plus(HEARTBEAT_POLL);
            for (ProcessId process : List.copyOf(waiting)) {
                if (local.hasHeartbeat(process, waited)) {
                    waiting.remove(process);
                    heard.add(process.node());
                }
            }
        }
        return heard;
    }

    /** Queries all nodes for the health checks. */
    public ClusterSurvey survey(ControlState state) {
        long askedMillis = control.env().millis();
        Map<NodeId, Schemas.Local> answers = answers(state);
        Set<NodeId> voters = local.voters();
        Set<NodeId> heard = heard(state, answers);
        ClusterViews views = new ClusterViews(state, answers, voters, heard);
        return new ClusterSurvey(
                local.self().node(),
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
        List<String> stalled = local.stalled();
        return new Schemas.Local(
                state.clusterId(),
                local.self().node().value(),
                HealthRules.hex(local.self().incarnation()),
                control.isInTouch(),
                control.isLeader(),
                local.isReady(),
                state.index(),
                local.devices().stream().map(device -> device(device, state)).toList(),
                ScrubViews.of(local.scrubs(), state),
                new Schemas.NodeKeys(
                        local.keys().keys().ids().stream().map(KeyId::toString).toList(),
                        local.keys().problem().orElse(null)),
                LinkViews.view(local.links().lost()),
                stalled.isEmpty() ? null : stalled,
                local.dataLinks().stream().map(LinkViews::dataLink).toList(),
                local.conditions(),
                control.env().millis(),
                local.canVote(),
                local.copying().orElse(null),
                CodingViews.of(local.encodedSpace()));
    }

    private Schemas.Device device(LocalDevice device, ControlState state) {
        NodeRecord node = state.nodes().get(local.self().node());
        long replicas =
                state.placementGroups().values().stream()
                        .map(group -> group.members().get(local.self().node()))
                        .filter(member -> member != null && member.device().equals(device.id()))
                        .count();
        Space space = device.device().map(ChunkDevice::space).orElse(null);
        String failure =
                device.failure()
                        .or(() -> device.device().flatMap(ChunkDevice::failure))
                        .orElse(null);
        Optional<IndexSpace> index = device.device().flatMap(ChunkDevice::indexSpace);
        List<Schemas.Disk> disks = local.disks(device.id());
        return new Schemas.Device(
                device.id().value(),
                space == null ? null : space.capacityBytes(),
                space == null ? null : space.usedBytes(),
                space != null && space.writable() && failure == null,
                space != null && space.freePercent() <= 100 - local.nearlyFullPercent(),
                failure,
                device.directory().toString(),
                space == null ? null : space.fileSystem().usedBytes(),
                space == null ? null : space.fileSystem().freeBytes(),
                device.device().map(ChunkDevice::formerBytes).orElse(null),
                space == null ? null : space.sizeBytes(),
                (int) replicas,
                node != null && node.isDraining(device.id()),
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
                index.map(each -> each.isNearlyFull(local.nearlyFullPercent())).orElse(null),
                index.map(IndexSpace::isFull).orElse(null));
    }

    /** The status as the caller's project may see it. */
    public Schemas.Status status() {
        return ProjectStatus.of(wholeStatus(), control.unfiltered());
    }

    private Schemas.Status wholeStatus() {
        ControlState state = control.newestKnown();
        ClusterSurvey survey = survey(state);
        Map<NodeId, Schemas.Local> answers = survey.answers();
        ClusterViews views = new ClusterViews(state, answers, local.voters(), survey.heard());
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
                local.targetName(),
                health,
                local.self().node().value(),
                control.isInTouch(),
                leader,
                local.term(),
                state.index(),
                survey.nodes(),
                views.pools(),
                groups,
                views.volumes(),
                views.space(),
                HealthChecks.warnings(report),
                state.jobs().open().map(job -> JobViews.of(state, job)).toList(),
                LinkViews.view(survey.lostLinks()),
                UpgradeViews.formats(state),
                CopyingViews.of(state, answers.values()),
                state.nodes().values().stream().anyMatch(NodeRecord::hasNvme)
                        ? local.subsystemNqn()
                        : null,
                state.highestNodeId(),
                control.timers().label(),
                report.status(),
                HealthChecks.codes(report));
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
