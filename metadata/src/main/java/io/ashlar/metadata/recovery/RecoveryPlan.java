package io.ashlar.metadata.recovery;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.cluster.FragmentInventory;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.cluster.RestartPoints;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.legacy.rules.FormerMachine;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.recovery.ReplicaChoice.Found;
import io.ashlar.metadata.recovery.VolumeChunks.Location;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.RecoveredCopies;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives the first state of a new generation (ADR 31). Pure: a dry run and a real one differ only
 * in what the caller does with it.
 */
public final class RecoveryPlan {
    /** Ids and epochs that are skipped: nodes that were not surveyed may have used them. */
    private static final long GAP = 1 << 20;

    private static final int POOL_GAP = 1 << 10;

    /** No boot has this id, so no member counts as having kept its page cache. */
    private static final UUID NO_BOOT = new UUID(0, 0);

    /** The names of the volumes that lose data, each with what it loses. */
    final SortedMap<String, String> losses = new TreeMap<>();

    /** The nodes with kept replicas (docs/dev/protocol.md, "Kept replicas"). */
    final SortedSet<NodeId> keepingNodes = new TreeSet<>();

    final TreeSet<Integer> unknownPools = new TreeSet<>();
    final List<Long> cancelledJobs = new ArrayList<>();

    private final SavedState saved;
    private final ControlState old;
    private final List<Survey> surveys;
    private final boolean lacksWitness;
    private final long generation;
    private final long epoch;
    private final TreeMap<PgId, List<Found>> found = new TreeMap<>();
    private final TreeMap<PgId, ReplicaChoice> choices = new TreeMap<>();
    private final TreeMap<VolumeId, SortedMap<Location, VolumeChunks>> chunks = new TreeMap<>();
    private final TreeMap<VolumeId, Set<Hold>> holds = new TreeMap<>();

    private final Set<Integer> poolsWithStripes = new TreeSet<>();

    private final Set<VolumeId> lackingFragments = new TreeSet<>();

    private boolean isOutdated;
    private ControlState state;

    /**
     * @param surveys of different nodes, of which one has a device
     * @param nowMillis since 1970
     * @param lacksWitness whether a witness and a server may have continued without these nodes
     * @param isKept whether the operator keeps the history of a device
     */
    public RecoveryPlan(
            SavedState saved,
            List<Survey> surveys,
            long nowMillis,
            boolean lacksWitness,
            BiPredicate<NodeId, DeviceId> isKept) {
        this.saved = saved;
        this.old = StoredSplits.splitState(FormerMachine.finalized(saved.state()), surveys);
        this.isOutdated = !old.pools().equals(saved.state().pools());
        this.surveys =
                surveys.stream()
                        .sorted(Comparator.comparing(each -> each.node().devices().isEmpty()))
                        .toList();
        this.lacksWitness = lacksWitness;
        this.state = old.at(old.index() + 1);
        this.generation = Math.max(nowMillis, old.recovery().generation() + 1);
        boolean prefersKept = false;
        long highestEpoch = old.recovery().epoch();
        for (Survey survey : surveys) {
            for (Survey.Replica replica : StoredSplits.splitReplicas(survey.replicas(), old)) {
                highestEpoch = Math.max(highestEpoch, replica.epoch());
                var each = new Found(survey.node().id(), replica);
                PgConfig group = old.placementGroups().get(replica.group());
                if (group != null
                        && !each.isMemberOf(group)
                        && replica.isGivenUpBy(old.recovery())) {
                    continue; // an interrupted recovery has not discarded it yet
                }
                found.computeIfAbsent(replica.group(), _ -> new ArrayList<>()).add(each);
                if (group != null && each.isKeptIn(group)) {
                    keepingNodes.add(each.node());
                    prefersKept |= isKept.test(each.node(), replica.device());
                }
            }
        }
        // By the clock, so that two recoveries from one state do not give their entries one epoch.
        for (PgConfig group : old.placementGroups().values()) {
            highestEpoch = Math.max(highestEpoch, group.epoch());
        }
        this.epoch = Math.max(highestEpoch + GAP, generation);
        recoverNodes();
        recoverGroups(prefersKept);
        recoverCodings();
        recoverVolumes(nowMillis);
        isOutdated |= saved.mayBeOld() || !holds.isEmpty() || !unknownPools.isEmpty();
        holdVolumes();
        cancelJobs(nowMillis);
        for (BackupPolicy policy : old.backups().policies().values()) {
            state = RecoveredCopies.withNewSeries(state, policy, generation, nowMillis);
        }
        conclude();
        state = RecoveredCopies.withoutPointsOfHeld(state);
        state = state.inTerm(Timeline.Segment.RECOVERY, () -> generation);
    }

    /** Nodes may have joined, or got other keys and addresses, after the state was saved. */
    private void recoverNodes() {
        TreeMap<NodeId, String> keys = new TreeMap<>(old.access().nodeKeys());
        for (Survey survey : surveys) {
            NodeRecord node = survey.node();
            NodeRecord known = old.nodes().get(node.id());
            if (known == null && node.addresses().iscsiPortals().isEmpty()) {
                continue; // a witness that the state does not know joins anew
            }
            state =
                    state.withNode(
                            known == null
                                    ? node
                                    : node.with(known.adminState(), known.settings())
                                            .withTraits(known.traits())
                                            .withControllerRange(known.controllerRange()));
            if (survey.key().isEmpty()) {
                keys.remove(node.id());
            } else if (!old.access().revokedKeys().contains(survey.key())) {
                keys.put(node.id(), survey.key());
            }
        }
        state = state.withAccess(old.access().withNodeKeys(keys));
    }

    private void recoverGroups(boolean prefersKept) {
        List<NodeRecord> nodes = surveys.stream().map(Survey::node).toList();
        Map<Integer, List<PgConfig>> byPool = new TreeMap<>();
        for (PgConfig group : old.placementGroups().values()) {
            List<Found> replicas = found.getOrDefault(group.id(), List.of());
            ReplicaChoice choice = ReplicaChoice.of(group, replicas, nodes, prefersKept);
            isOutdated |=
                    replicas.stream().anyMatch(each -> each.replica().epoch() > group.epoch());
            choices.put(group.id(), choice);
            note(choice.replica());
            byPool.computeIfAbsent(group.id().pool(), _ -> new ArrayList<>())
                    .add(reconfigured(group, choice));
        }
        for (Pool pool : old.pools().values()) {
            state = state.withPool(pool, byPool.getOrDefault(pool.id(), List.of()));
        }
        found.forEach((group, replicas) -> {
            if (group.pool() >= old.nextPoolId()) {
                unknownPools.add(group.pool());
                replicas.forEach(each -> note(each.replica()));
            }
        });
    }

    /** The state may be older than a pool's stripes. */
    private void recoverCodings() {
        for (Pool pool : old.pools().values()) {
            if (pool.coding().isActive() || poolsWithStripes.contains(pool.id())) {
                PoolCoding coding =
                        pool.coding()
                                .recovered(
                                        state.nodes().values(),
                                        Math.max(state.index(), pool.coding().revision() + 1),
                                        state.groupsOf(pool.id()));
                FragmentInventory inventory =
                        pool.inventory().adapted(pool.coding(), coding, state.nodes()).recovered();
                state = state.withPool(pool.withCoding(coding).withInventory(inventory), List.of());
                isOutdated |= !pool.coding().isActive();
            }
        }
    }

    private void note(Survey.Replica replica) {
        for (Survey.Layer layer : replica.layers()) {
            if (layer.layer() == ChunkId.STRIPE_MAP_LAYER) {
                poolsWithStripes.add(replica.group().pool());
                continue;
            }
            if (layer.lacksFragments()) {
                lackingFragments.add(layer.volume());
            }
            chunks.computeIfAbsent(layer.volume(), _ -> new TreeMap<>())
                    .computeIfAbsent(
                            Location.of(replica.group(), layer, old), _ -> new VolumeChunks())
                    .add(layer);
        }
    }

    /** The members' processes are gone, so the rule "Restart" applies when their nodes start. */
    private PgConfig reconfigured(PgConfig group, ReplicaChoice choice) {
        TreeMap<NodeId, Member> members = new TreeMap<>();
        for (Found each : choice.members()) {
            members.put(each.node(), new Member(each.node(), 0, NO_BOOT, each.replica().device()));
        }
        return new PgConfig(
                group.id(),
                epoch,
                epoch,
                choice.members().getFirst().node(),
                members,
                group.preferred(),
                group.targets(),
                state.index(),
                state.index(),
                restartPoints(group, choice));
    }

    /** The points stay for replicas that were not surveyed. */
    private RestartPoints restartPoints(PgConfig group, ReplicaChoice choice) {
        return group.restarts()
                .continuing(choice.replica().epoch(), choice.replica().sequence())
                .since(epoch);
    }

    private void recoverVolumes(long nowMillis) {
        for (VolumeRecord volume : old.volumes().values()) {
            add(
                    RecoveredVolume.of(
                            state,
                            volume,
                            chunks.getOrDefault(volume.id(), new TreeMap<>()),
                            saved.mayBeOld(),
                            nowMillis));
        }
        ProcessId owner = surveys.getFirst().node().process();
        chunks.tailMap(new VolumeId(old.nextVolumeId()))
                .forEach((id, ofVolume) ->
                        RecoveredVolume.ofUnknown(state, id, ofVolume, owner).ifPresent(this::add));
        surveyedVolumes()
                .filter(id -> id.value() >= old.nextVolumeId() && !state.volumes().containsKey(id))
                .forEach(id -> lose("recovered-" + id.value(), "all its data"));
    }

    private void add(RecoveredVolume recovered) {
        VolumeRecord volume = recovered.volume();
        state = state.withVolume(volume.atAccessEpoch(volume.accessEpoch() + GAP, state.index()));
        recovered.holds().forEach(hold -> hold(volume.id(), hold));
        long known = old.volumes().containsKey(volume.id()) ? old.volume(volume.id()).layer() : 0;
        if (recovered.holds().contains(Hold.IN_UNKNOWN_POOL)
                || chunks.getOrDefault(volume.id(), new TreeMap<>()).entrySet().stream()
                        .anyMatch(each ->
                                !each.getKey().equals(Location.of(volume))
                                        && each.getValue().layers().last() >= known)) {
            lose(volume.name(), "its chunks in a place that the state does not know");
        }
    }

    /** Also those of replicas that are given up. */
    private Stream<VolumeId> surveyedVolumes() {
        return surveys.stream()
                .flatMap(survey -> survey.replicas().stream())
                .flatMap(replica -> replica.layers().stream())
                .map(Survey.Layer::volume)
                .distinct();
    }

    private void lose(String volume, String what) {
        losses.merge(volume, what, (first, second) -> first + "; " + second);
    }

    private void hold(VolumeId volume, Hold hold) {
        holds.computeIfAbsent(volume, _ -> EnumSet.noneOf(Hold.class)).add(hold);
    }

    private void holdVolumes() {
        old.recovery()
                .held()
                .forEach((id, reasons) -> {
                    if (old.volumes().containsKey(id)) {
                        reasons.forEach(reason -> hold(id, reason));
                    }
                });
        List<PgId> doubtful = choices.keySet().stream().filter(this::mayLackWrites).toList();
        for (VolumeRecord volume : state.volumes().values()) {
            if (doubtful.stream().anyMatch(group -> mayLieIn(volume, group))) {
                hold(volume.id(), Hold.LOST_WRITES);
                lose(
                        volume.name(),
                        "writes that no surveyed replica has, or that belong to the other history");
            }
            if (lackingFragments.contains(volume.id())
                    || !Collections.disjoint(lackingFragments, volume.layers().sources())) {
                lose(volume.name(), "encoded blocks that have too few fragments left");
            }
            if (isOutdated && old.volumes().containsKey(volume.id())) {
                holdOld(volume);
            }
        }
    }

    /** An empty member may have given its replica to a node that is absent, if the state is old. */
    private boolean mayLackWrites(PgId group) {
        ReplicaChoice choice = Objects.requireNonNull(choices.get(group));
        return !choice.isInSync()
                || lacksWitness
                || (isOutdated
                        && choice.replica().sequence() == 0
                        && hasAbsentDevices()
                        && state.servers().size() > pool(group.pool()).replicas());
    }

    private boolean mayLieIn(VolumeRecord volume, PgId group) {
        return volume.pool() == group.pool()
                && (!old.volumes().containsKey(volume.id())
                        || pool(group.pool()).striping().firstChunk(volume.base(), group.index())
                                < volume.chunkCountOfAll());
    }

    private Pool pool(int id) {
        return Objects.requireNonNull(old.pools().get(id));
    }

    private void holdOld(VolumeRecord volume) {
        hold(volume.id(), Hold.OLD_STATE);
        if (state.imports().running().containsKey(volume.id())) {
            // It may have completed; cancelling it then would discard the hosts' writes.
            state = state.withImports(state.imports().ended(volume.id()));
            hold(volume.id(), Hold.IMPORTING);
        }
        // It may have been restored, so its time in the trash starts again.
        Optional<VolumeTraits.Trashed> trashed = volume.traits().trashed();
        if (trashed.isPresent()) {
            long left = Math.max(trashed.get().leftMillis(), old.settings().trash().toMillis());
            VolumeTraits traits =
                    volume.traits().withTrashed(Optional.of(trashed.get().withLeft(left)));
            state = state.withVolume(volume.withTraits(traits));
        }
    }

    /** Their progress refers to copies that the kept replicas may lack. */
    private void cancelJobs(long nowMillis) {
        JobStamp stamp = new JobStamp(surveys.getFirst().node().id(), nowMillis, false);
        for (JobRecord job : old.jobs().open().toList()) {
            if (job.kind() instanceof JobKind.MovePool || job.kind() instanceof JobKind.Flatten) {
                cancelledJobs.add(job.id());
                String reason = "the cluster was recovered";
                JobRecord ended =
                        job.ended(JobRecord.State.CANCELLED, reason, stamp, state.index());
                state = state.withJobs(state.jobs().with(ended));
            }
        }
    }

    private void conclude() {
        TreeMap<PgId, Recovery.Position> positions = new TreeMap<>();
        choices.forEach((group, choice) -> positions.put(group, choice.position()));
        long highestVolume =
                surveyedVolumes().mapToLong(VolumeId::value).reduce(old.nextVolumeId(), Math::max);
        int nextPool = (unknownPools.isEmpty() ? old.nextPoolId() : unknownPools.last()) + POOL_GAP;
        boolean isOpen = isOutdated || !holds.isEmpty() || old.recovery().isOpen();
        state =
                state.withNextIds(highestVolume + GAP, nextPool)
                        .withRecovery(
                                new Recovery(
                                        generation,
                                        saved.export().millis(),
                                        epoch,
                                        old.nextPoolId(),
                                        nextPool,
                                        positions,
                                        isOpen,
                                        holds,
                                        Optional.empty()));
    }

    /** The first state of the new generation. */
    public ControlState state() {
        return state;
    }

    /** Whether the cluster ran, or may have run, after the state was saved. */
    public boolean isOutdated() {
        return isOutdated;
    }

    /** Groups of which no surveyed node has an up-to-date replica. */
    public List<PgId> groupsWithLoss() {
        return choices.entrySet().stream()
                .filter(each -> !each.getValue().isInSync())
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean hasAbsentDevices() {
        Set<DeviceId> surveyed =
                surveys.stream()
                        .flatMap(each -> each.node().devices().stream())
                        .collect(Collectors.toSet());
        return old.nodes().values().stream()
                .anyMatch(node -> !surveyed.containsAll(node.devices()));
    }
}
