package io.ashlar.metadata.recovery;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.state.Survey;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the generation from which a recovery continues (docs/protocol.md, "Repeated recoveries").
 *
 * <p>The newest generation is not always the right one: it may have been recovered from a stale
 * node, with the other nodes' surveys forgotten. It is abandoned if another generation has changes
 * that it lacks, and it has none of its own. If both have, the histories have diverged.
 */
public final class Lineage {
    private final List<Survey> surveys;

    /** Every recovery that any saved state remembers, by generation. */
    private final TreeMap<Long, Recovery> recoveries = new TreeMap<>();

    private final List<SavedState> diverged = new ArrayList<>();
    private SavedState saved;

    /** Empty if there is no saved state at all. */
    public static Optional<Lineage> of(List<Survey> surveys, Optional<StateExport> exported) {
        List<SavedState> states = SavedState.newestOfEachGeneration(surveys, exported);
        return states.isEmpty() ? Optional.empty() : Optional.of(new Lineage(surveys, states));
    }

    /**
     * @param states the newest generation first
     */
    private Lineage(List<Survey> surveys, List<SavedState> states) {
        this.surveys = List.copyOf(surveys);
        states.stream()
                .flatMap(each -> each.state().recovery().history())
                .forEach(recovery ->
                        recoveries.merge(
                                recovery.generation(),
                                recovery,
                                (a, b) -> a.isAbandoned() ? b : a));
        saved = states.getFirst();
        for (SavedState other : states.subList(1, states.size())) {
            if (!isAhead(other.state(), saved.state())) {
                continue;
            }
            if (isAhead(saved.state(), other.state())) {
                diverged.add(other);
            } else {
                saved = other;
            }
        }
    }

    /** The state to continue from. */
    public SavedState saved() {
        return saved;
    }

    /** States with changes that {@link #saved} lacks, while it has some that they lack. */
    public List<SavedState> diverged() {
        return List.copyOf(diverged);
    }

    /** Recoveries whose generations were never used, and are given up; the oldest first. */
    public List<Recovery> abandoned() {
        Set<Long> remembered =
                Stream.concat(Stream.of(saved), diverged.stream())
                        .flatMap(each -> each.state().recovery().history())
                        .map(Recovery::generation)
                        .collect(Collectors.toSet());
        return recoveries.values().stream()
                .filter(recovery -> !remembered.contains(recovery.generation()))
                .toList();
    }

    /** Surveyed nodes with writes or changes of another history than that of {@link #saved}. */
    public SortedSet<NodeId> divergedNodes() {
        SortedSet<NodeId> nodes = new TreeSet<>();
        Recovery recovery = saved.state().recovery();
        for (Survey survey : surveys()) {
            if (survey.replicas().stream().anyMatch(recovery::lacksWritesOf)
                    || diverged.stream()
                            .anyMatch(
                                    other -> other.export().generation() == generationOf(survey))) {
                nodes.add(survey.node().id());
            }
        }
        return nodes;
    }

    /**
     * The surveys, corrected for replicas whose logs end in an abandoned generation. Their epochs
     * would outrank replicas with newer data, so they count as learners, at the position where that
     * generation began.
     */
    public List<Survey> surveys() {
        Set<Long> abandoned =
                Stream.concat(
                                abandoned().stream(),
                                saved.state().recovery().history().filter(Recovery::isAbandoned))
                        .map(Recovery::generation)
                        .collect(Collectors.toSet());
        return surveys.stream()
                .map(survey ->
                        survey.withReplicas(
                                survey.replicas().stream()
                                        .map(replica ->
                                                abandoned.contains(generationOf(replica))
                                                        ? demoted(replica)
                                                        : replica)
                                        .toList()))
                .toList();
    }

    private Survey.Replica demoted(Survey.Replica replica) {
        Recovery.Position start =
                recoveries
                        .getOrDefault(generationOf(replica), Recovery.NONE)
                        .positions()
                        .getOrDefault(replica.group(), new Recovery.Position(0, 0));
        return new Survey.Replica(
                replica.group(),
                replica.device(),
                start.epoch(),
                start.sequence(),
                start.sequence(),
                true,
                replica.layers(),
                replica.groupCount());
    }

    /** Whether the history that leads to a state has anything that the other one's lacks. */
    private boolean isAhead(ControlState state, ControlState other) {
        Set<Long> own = generationsOf(state);
        Set<Long> shared = generationsOf(other);
        List<Survey.Replica> replicas =
                surveys.stream()
                        .flatMap(survey -> survey.replicas().stream())
                        .filter(replica -> own.contains(generationOf(replica)))
                        .toList();
        if (!missingChanges(state, other).isEmpty()
                || replicas.stream()
                        .filter(replica -> shared.contains(generationOf(replica)))
                        .anyMatch(replica ->
                                other.recovery().lacksWritesOf(replica)
                                        && !state.recovery().lacksWritesOf(replica))) {
            return true;
        }
        own.removeAll(shared);
        return !own.isEmpty()
                && (beganAhead(state.recovery(), other.recovery())
                        || ranOnUnsurveyedDevice(state)
                        || replicas.stream()
                                .filter(replica -> own.contains(generationOf(replica)))
                                .flatMap(replica -> replica.layers().stream())
                                .filter(layer -> layer.layer() != ChunkId.STRIPE_MAP_LAYER)
                                .anyMatch(layer -> isOfHosts(layer, state, own.size())));
    }

    /** The entries of a state's audit log that another state lacks, as far as that one can tell. */
    public static List<AuditEntry> missingChanges(ControlState state, ControlState other) {
        List<AuditEntry> known = other.administration().audit();
        long from = known.size() < Limits.AUDIT_ENTRIES_MAX ? 0 : known.getFirst().index();
        Set<AuditEntry> all = Set.copyOf(known);
        return state.administration().audit().stream()
                .filter(entry -> entry.index() >= from && !all.contains(entry))
                .toList();
    }

    /** For two recoveries of one cluster from different nodes. */
    private static boolean beganAhead(Recovery recovery, Recovery other) {
        for (Map.Entry<PgId, Recovery.Position> each : recovery.positions().entrySet()) {
            Recovery.Position theirs = other.positions().get(each.getKey());
            if (theirs != null
                    && theirs.isBehind(each.getValue())
                    && recovery.history().noneMatch(r -> r.generation() == other.generation())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Such a device may have writes that no survey shows. A recovery's members have incarnation 0.
     */
    private boolean ranOnUnsurveyedDevice(ControlState state) {
        Set<DeviceId> surveyed =
                surveys.stream()
                        .filter(survey -> generationOf(survey) >= state.recovery().generation())
                        .flatMap(survey -> survey.node().devices().stream())
                        .collect(Collectors.toSet());
        return state.placementGroups().values().stream()
                .flatMap(group -> group.members().values().stream())
                .anyMatch(
                        member -> member.incarnation() != 0 && !surveyed.contains(member.device()));
    }

    /** Each recovery opens a layer far above the volume's last, and only hosts write to that. */
    private static boolean isOfHosts(Survey.Layer layer, ControlState state, int lastRecoveries) {
        VolumeRecord volume = state.volumes().get(layer.volume());
        if (volume == null) {
            return layer.volume().value() >= state.nextVolumeId();
        }
        long gap = RecoveredVolume.LAYER_GAP;
        return layer.layer() > volume.layer() - lastRecoveries * gap + gap / 2;
    }

    /** The generations that a state descends from, including its own and the first. */
    private static Set<Long> generationsOf(ControlState state) {
        return Stream.concat(
                        Stream.of(0L),
                        state.recovery()
                                .history()
                                .filter(recovery -> !recovery.isAbandoned())
                                .map(Recovery::generation))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The generation that wrote the last entry of its log. */
    private long generationOf(Survey.Replica replica) {
        return recoveries.values().stream()
                .filter(recovery -> recovery.epoch() <= replica.epoch())
                .max(Comparator.comparingLong(Recovery::epoch))
                .map(Recovery::generation)
                .orElse(0L);
    }

    private static long generationOf(Survey survey) {
        return Stream.concat(survey.log().stream(), survey.export().stream())
                .mapToLong(StateExport::generation)
                .max()
                .orElse(0);
    }
}
