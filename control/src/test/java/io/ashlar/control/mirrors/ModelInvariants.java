package io.ashlar.control.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.control.checks.MirrorGaps;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.Mirror.Role;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.MirrorQueries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** What must hold after each change of the mirror in a {@link ModelRun}. */
final class ModelInvariants {
    /** How often each kind of change or situation has occurred. */
    final Map<String, Integer> applied = new HashMap<>();

    private final List<ModelCluster> sides;
    private final boolean withForce;
    private final Map<UUID, Map<UUID, List<Integer>>> points = new HashMap<>();
    private final Map<UUID, Map<UUID, MirrorAttributes>> attributes = new HashMap<>();
    private final Map<UUID, List<Integer>> snapshots = new HashMap<>();
    private final Map<ModelCluster, Map<UUID, VolumeId>> everMirrored = new HashMap<>();
    private final Set<UUID> wanted = new HashSet<>();
    private final List<Runnable> keptChecks = new ArrayList<>();
    private Map<UUID, List<Integer>> acknowledged;

    ModelInvariants(List<ModelCluster> sides, boolean withForce) {
        this.sides = sides;
        this.withForce = withForce;
        acknowledged = sides.getFirst().contents();
        wanted.addAll(acknowledged.keySet());
    }

    void onWrite(ModelCluster side) {
        assertThat(side.mirror().role()).isEqualTo(Role.SOURCE);
        acknowledged = side.contents();
    }

    void onSnapshot(ModelCluster side, VolumeId id) {
        side.snapshots(id)
                .forEach((reference, contents) ->
                        assertThat(snapshots.computeIfAbsent(reference, _ -> contents))
                                .as("a user's snapshot")
                                .isEqualTo(contents));
    }

    private void count(String kind, boolean hasOccurred) {
        if (hasOccurred) {
            applied.merge(kind, 1, Integer::sum);
        }
    }

    /**
     * @param former the contents that the side had before, or those of its newest point
     */
    void onChange(
            ModelCluster side,
            MirrorChange change,
            ControlState state,
            Map<UUID, List<Integer>> former) {
        Mirror before = state.mirrors().withId(ModelCluster.MIRROR).orElseThrow();
        Mirror mirror = side.mirror();
        count(change.getClass().getSimpleName(), true);
        count("a former copy", !mirror.extras().formerCopies().isEmpty());
        count(
                "a waiting volume",
                !mirror.extras().waiting().isEmpty() && mirror.recoveryPoint().isPresent());
        for (MirrorPoint point : mirror.points()) {
            var contents = side.contents(point.id());
            assertThat(
                            points.computeIfAbsent(point.id(), _ -> contents)
                                    .entrySet()
                                    .containsAll(contents.entrySet()))
                    .as("M1")
                    .isTrue();
        }
        switch (change) {
            case MirrorChange.TakePoint(var id, _) -> attributes.put(id, side.attributes());
            case MirrorChange.Demote(var id, _) -> attributes.put(id, side.attributes());
            case MirrorChange.Promote _ -> {
                checkPromotion(side, before, former);
                countForcedPromotion(side, state, before);
            }
            case MirrorChange.SetVolumes _ -> {
                acknowledged = side.contents();
                before.volumes().values().stream()
                        .filter(key -> !acknowledged.containsKey(key))
                        .forEach(wanted::remove);
                acknowledged.keySet().stream()
                        .filter(key -> before.volume(key).isEmpty())
                        .forEach(wanted::add);
            }
            case MirrorChange.BeginWith(var begin, _) -> checkBase(before, begin);
            case MirrorChange.Finish _ -> checkArrival(side, state, before);
            case MirrorChange.Resync _ -> keepUntilTheEnd(side, before, former);
            default -> {}
        }
        if (!withForce) {
            assertThat(sides).as("M2").anyMatch(each -> each.mirror().role() != Role.SOURCE);
            assertThat(PeerReports.isSplit(sides.getFirst().report(), sides.getLast().report()))
                    .as("M3")
                    .isFalse();
        }
        checkMembers(side);
    }

    private void checkPromotion(ModelCluster side, Mirror before, Map<UUID, List<Integer>> former) {
        UUID newest = side.mirror().points().getLast().id();
        assertThat(newest).as("the promoted point").isEqualTo(before.points().getLast().id());
        var expected = new HashMap<>(side.contents(newest));
        before.extras().waiting().stream()
                .map(before.volumes()::get)
                .forEach(key -> expected.putIfAbsent(key, former.get(key)));
        assertThat(side.contents()).as("M1").isEqualTo(expected);
        assertThat(withForce || side.contents().equals(acknowledged)).as("M2").isTrue();
    }

    /** By the step that the cycle had reached. */
    private void countForcedPromotion(ModelCluster side, ControlState state, Mirror before) {
        Mirror peer = sides.get(1 - sides.indexOf(side)).mirror();
        if (before.role() != Role.DESTINATION || peer.role() != Role.SOURCE) {
            return;
        }
        if (before.transfer().isPresent()) {
            boolean isWritten =
                    state.imports().running().keySet().stream()
                            .map(state::volume)
                            .anyMatch(side::hasWrites);
            count("a promotion at the start of a transfer", !isWritten);
            count("a promotion during a transfer", isWritten);
        } else {
            UUID newest = before.points().getLast().id();
            if (peer.point(newest).isPresent()) {
                boolean isCurrent = peer.points().getLast().id().equals(newest);
                count("a promotion before a transfer", !isCurrent);
                count("a promotion after a transfer", isCurrent);
            }
        }
    }

    private static void checkBase(Mirror before, MirrorChange.Begin begin) {
        before.newest()
                .filter(point -> !point.isAbandoned())
                .ifPresent(
                        point -> assertThat(begin.transfer().base()).as("M4").contains(point.id()));
    }

    private void checkArrival(ModelCluster side, ControlState state, Mirror before) {
        Mirror mirror = side.mirror();
        mirror.volumes().keySet().forEach(id -> onSnapshot(side, id));
        count("a user's snapshot", before.extras().incoming().snapshot().isPresent());
        var sent = attributes.get(before.transfer().orElseThrow().point());
        if (sent == null || before.extras().incoming().snapshot().isPresent()) {
            return;
        }
        for (VolumeId id : mirror.points().getLast().layers().keySet()) {
            MirrorAttributes there = sent.get(mirror.volumes().get(id));
            MirrorAttributes here = MirrorQueries.attributes(side.state, side.volume(id));
            count("a rename", !here.name().equals(state.volumes().get(id).name()));
            assertThat(here.labels()).as("M5").containsAllEntriesOf(there.labels());
            assertThat(there.limits().isNone() || here.limits().equals(there.limits()))
                    .as("M5")
                    .isTrue();
            if (!here.name().equals(there.name())) {
                assertThat(MirrorGaps.namesOnPeer(side.state, mirror))
                        .as("M5")
                        .containsEntry(here.name(), there.name());
                assertThat(mirror.volumes())
                        .as("M5")
                        .doesNotContainKey(side.state.volumeNamed(there.name()).orElseThrow().id());
            }
        }
    }

    private void keepUntilTheEnd(
            ModelCluster side, Mirror before, Map<UUID, List<Integer>> former) {
        before.volumes()
                .forEach((id, key) -> {
                    if (before.role() == Role.SOURCE
                            || before.newest()
                                    .filter(point -> point.layers().containsKey(id))
                                    .isPresent()) {
                        keptChecks.add(() ->
                                assertThat(
                                                side
                                                        .volume(id)
                                                        .layers()
                                                        .snapshots()
                                                        .values()
                                                        .stream()
                                                        .map(each -> side.read(id, each)))
                                        .as("M4")
                                        .contains(former.get(key)));
                    }
                });
    }

    private void checkMembers(ModelCluster side) {
        Map<UUID, VolumeId> own = everMirrored.computeIfAbsent(side, _ -> new HashMap<>());
        side.mirror().volumes().forEach((id, key) -> own.put(key, id));
        ModelCluster peer = sides.get(1 - sides.indexOf(side));
        everMirrored
                .getOrDefault(peer, Map.of())
                .forEach((key, theirs) ->
                        assertThat(
                                        !withForce
                                                && own.containsKey(key)
                                                && side.serves(own.get(key))
                                                && peer.serves(theirs))
                                .as("M6")
                                .isFalse());
        assertThat(wanted)
                .as("M6")
                .allMatch(key ->
                        side.mirror().volume(key).isPresent()
                                || peer.mirror().volume(key).isPresent());
        assertThat(side.mirror().points()).hasSizeLessThanOrEqualTo(Limits.MIRROR_POINTS_MAX + 1);
    }

    void checkKeptData() {
        keptChecks.forEach(Runnable::run);
    }

    void checkAllAreMirrored() {
        for (ModelCluster side : sides) {
            assertThat(side.contents().keySet().containsAll(wanted)).as("M6").isTrue();
        }
    }
}
