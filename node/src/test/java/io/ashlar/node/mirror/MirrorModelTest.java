package io.ashlar.node.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.MirrorChange;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ImportBook;
import io.ashlar.metadata.state.ImportRecord;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.Mirror.Role;
import io.ashlar.metadata.state.MirrorPoint;
import io.ashlar.metadata.state.VolumeRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The planner and two state machines, against M1 to M4 of docs/protocol.md. Any number of workers
 * run at once, and each of their actions may be late, repeated or lost.
 */
class MirrorModelTest {
    private static final int SEEDS = Integer.getInteger("mirror.seeds", 60);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsItsInvariantsAndConverges(boolean withForce) {
        int promotions = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Run run = new Run(new Random(seed), withForce);
            try {
                run.disturb(1500);
                run.settle();
            } catch (AssertionError e) {
                throw new AssertionError(
                        "seed "
                                + seed
                                + ": "
                                + run.sides.stream().map(ModelCluster::mirror).toList(),
                        e);
            }
            promotions += run.promotions;
        }
        assertThat(promotions).isGreaterThan(2 * SEEDS);
    }

    private static final class Run {
        final List<ModelCluster> sides = List.of(new ModelCluster(), new ModelCluster());
        final List<Runnable> inFlight = new ArrayList<>();
        final Map<UUID, Map<UUID, List<Integer>>> points = new HashMap<>();
        final List<Runnable> keptChecks = new ArrayList<>();
        final List<Runnable> late = new ArrayList<>();
        final Random random;
        final boolean withForce;
        Map<UUID, List<Integer>> acknowledged;
        int promotions;
        int counter;

        Run(Random random, boolean withForce) {
            this.random = random;
            this.withForce = withForce;
            var volumes = new TreeMap<VolumeId, UUID>();
            volumes.put(newVolume(sides.getFirst()), newId());
            volumes.put(newVolume(sides.getFirst()), newId());
            for (ModelCluster side : sides) {
                assertThat(
                                side.apply(
                                        new Command.CreateMirror(
                                                "m",
                                                ModelCluster.MIRROR,
                                                "other",
                                                volumes,
                                                "default",
                                                new Mirror.Settings(10, 0, false))))
                        .isTrue();
                volumes.clear();
            }
            acknowledged = sides.getFirst().contents();
        }

        UUID newId() {
            return new UUID(0, ++counter);
        }

        long millis() {
            return counter * 500L;
        }

        VolumeId newVolume(ModelCluster side) {
            side.apply(ModelCluster.creation("v" + ++counter, 3 * ModelCluster.BLOCK));
            return side.state.volumes().lastKey();
        }

        ModelCluster peerOf(ModelCluster side) {
            return sides.get(1 - sides.indexOf(side));
        }

        <T> T any(Collection<T> items) {
            return List.copyOf(items).get(random.nextInt(items.size()));
        }

        void disturb(int steps) {
            for (int i = 0; i < steps; i++) {
                ModelCluster side = any(sides);
                int dice = random.nextInt(100);
                if (dice < 2) {
                    operate(side);
                } else if (dice < 12 && !side.mirror().volumes().isEmpty()) {
                    use(side, side.volume(any(side.mirror().volumes().keySet())));
                } else if (dice < 30 || inFlight.isEmpty()) {
                    poll(side);
                } else if (dice < 33) {
                    any(inFlight).run();
                } else if (dice < 36) {
                    inFlight.remove(any(inFlight));
                } else if (dice < 40) {
                    late.add(inFlight.removeLast());
                } else if (dice < 43 && !late.isEmpty()) {
                    any(late).run();
                } else {
                    inFlight.remove(random.nextInt(inFlight.size())).run();
                }
            }
        }

        /** Hosts and operators try these on either side. */
        void use(ModelCluster side, VolumeRecord volume) {
            VolumeId id = volume.id();
            long epoch = volume.accessEpoch();
            long layer =
                    side.mirror().points().isEmpty()
                            ? 0
                            : any(side.mirror().points()).layers().getOrDefault(id, 0L);
            boolean isDone =
                    switch (random.nextInt(40)) {
                        case 0 ->
                                side.apply(
                                        new Command.GrowVolume(
                                                id,
                                                volume.bytes(),
                                                volume.bytes() + ModelCluster.BLOCK));
                        case 1 -> side.apply(new Command.Revert(id, epoch, layer));
                        case 2 -> side.apply(new Command.FormatVolume(id, epoch, volume.layer()));
                        case 3 -> side.apply(new Command.DeleteSnapshot(id, layer));
                        case 4 -> side.apply(new Command.TrashVolume(id, epoch, 1));
                        case 5 ->
                                side.mirror()
                                        .transfer()
                                        .filter(each ->
                                                side.apply(
                                                        new Command.CancelImport(
                                                                id, epoch, each.stream())))
                                        .isPresent();
                        default ->
                                side.write(
                                        "host",
                                        id,
                                        random.nextInt((int) (volume.bytes() / ModelCluster.BLOCK)),
                                        ++counter);
                    };
            if (isDone) {
                assertThat(side.mirror().role()).isEqualTo(Role.SOURCE);
                assertThat(side.volume(id).isTrashed()).isFalse();
                acknowledged = side.contents();
            }
        }

        void operate(ModelCluster side) {
            Mirror mirror = side.mirror();
            switch (random.nextInt(withForce ? 12 : 6)) {
                case 0, 1, 2 -> submit(side, 0, new MirrorChange.Demote(newId(), millis()));
                case 3 -> submit(side, 0, new MirrorChange.Promote(Role.DEMOTED));
                case 4 -> submit(side, 0, new MirrorChange.TakePoint(newId(), millis()));
                case 5 -> {
                    var volumes = new TreeMap<>(mirror.volumes());
                    volumes.keySet().removeIf(_ -> random.nextInt(3) == 0);
                    volumes.put(newVolume(side), newId());
                    submit(side, 0, new MirrorChange.SetVolumes(volumes));
                }
                case 6, 7 -> submit(side, 0, new MirrorChange.Promote(mirror.role()));
                case 8 -> {
                    if (random.nextInt(4) == 0) {
                        recover(side);
                    }
                }
                default -> resyncIfSplit(side);
            }
        }

        void recover(ModelCluster side) {
            side.state =
                    side.state
                            .withImports(ImportBook.EMPTY)
                            .withMirrors(side.state.mirrors().with(side.mirror().recovered()));
        }

        void resyncIfSplit(ModelCluster side) {
            if (peerOf(side).mirror().role().sends()
                    && PeerReports.isSplit(side.report(), peerOf(side).report())) {
                submit(side, 0, new MirrorChange.Resync(newId(), millis()));
            }
        }

        void poll(ModelCluster side) {
            ControlState state = side.state;
            Mirror mirror = side.mirror();
            inFlight.add(() -> {
                switch (new MirrorPlanner(state, mirror, peerOf(side).report())
                        .next(millis(), newId())) {
                    case MirrorPlanner.Change(var change) ->
                            submit(side, mirror.revision(), change);
                    case MirrorPlanner.CreateCopy(var volume, long bytes) ->
                            submit(
                                    side,
                                    mirror.revision(),
                                    new MirrorChange.AddCopy(
                                            volume.key(),
                                            ModelCluster.creation("v" + counter, bytes)));
                    case MirrorPlanner.Plain.RECEIVE ->
                            receive(
                                    side,
                                    state,
                                    mirror,
                                    List.copyOf(state.imports().running().keySet()));
                    case MirrorPlanner.Plain.WAIT -> {}
                    case MirrorPlanner.Plain.SPLIT_BRAIN, MirrorPlanner.Plain.NO_SOURCE ->
                            assertThat(withForce || side.mirror().revision() != mirror.revision())
                                    .as("a conflict without force")
                                    .isTrue();
                }
            });
        }

        /** Copies the difference of one volume, and continues later. */
        void receive(ModelCluster side, ControlState state, Mirror mirror, List<VolumeId> left) {
            Mirror.Transfer transfer = mirror.transfer().orElseThrow();
            if (left.isEmpty()) {
                submit(side, 0, new MirrorChange.Finish(transfer.stream(), 0));
                return;
            }
            VolumeId id = left.getFirst();
            UUID key = mirror.volumes().get(id);
            ImportRecord running = state.imports().running().get(id);
            List<Integer> target = peerOf(side).contents(transfer.point()).get(key);
            List<Integer> base =
                    running.base() == 0
                            ? List.of()
                            : peerOf(side).contents(transfer.base().orElseThrow()).get(key);
            if (target == null || base == null) {
                return;
            }
            inFlight.add(() -> {
                for (int block = 0; block < target.size(); block++) {
                    if (!target.get(block).equals(block < base.size() ? base.get(block) : 0)) {
                        side.write(running.host(), id, block, target.get(block));
                    }
                }
                receive(side, state, mirror, left.subList(1, left.size()));
            });
        }

        /** The Raft client applies a command at most once. */
        void submit(ModelCluster side, long revision, MirrorChange change) {
            var isSent = new AtomicBoolean();
            inFlight.add(() -> {
                Mirror before = side.mirror();
                var former =
                        before.transfer().isEmpty()
                                ? side.contents()
                                : before.newest()
                                        .map(point -> side.contents(point.id()))
                                        .orElse(Map.of());
                if (!isSent.getAndSet(true) && side.change(revision, change)) {
                    check(side, change, before, former);
                }
            });
        }

        void check(
                ModelCluster side,
                MirrorChange change,
                Mirror before,
                Map<UUID, List<Integer>> former) {
            Mirror mirror = side.mirror();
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
                case MirrorChange.Promote _ -> {
                    promotions++;
                    assertThat(side.contents())
                            .as("M1")
                            .isEqualTo(side.contents(mirror.points().getLast().id()));
                    assertThat(withForce || side.contents().equals(acknowledged)).as("M2").isTrue();
                }
                case MirrorChange.SetVolumes _ -> acknowledged = side.contents();
                case MirrorChange.Begin begin ->
                        before.newest()
                                .filter(point -> !point.isAbandoned())
                                .ifPresent(point ->
                                        assertThat(begin.transfer().base())
                                                .as("M4")
                                                .contains(point.id()));
                case MirrorChange.Resync _ ->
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
                                                                        .map(each ->
                                                                                side.read(
                                                                                        id, each)))
                                                        .as("M4")
                                                        .contains(former.get(key)));
                                    }
                                });
                default -> {}
            }
            if (!withForce) {
                assertThat(sides).as("M2").anyMatch(each -> each.mirror().role() != Role.SOURCE);
                assertThat(PeerReports.isSplit(side.report(), peerOf(side).report()))
                        .as("M3")
                        .isFalse();
            }
        }

        void drain() {
            while (!inFlight.isEmpty()) {
                inFlight.removeFirst().run();
            }
        }

        /** With a reliable link, and an operator who follows the remedies. */
        void settle() {
            for (int round = 0; round < 100; round++) {
                drain();
                ModelCluster side = sides.get(round % 2);
                if (new MirrorPlanner(side.state, side.mirror(), peerOf(side).report())
                                .next(0, newId())
                        == MirrorPlanner.Plain.NO_SOURCE) {
                    submit(side, 0, new MirrorChange.Promote(side.mirror().role()));
                }
                resyncIfSplit(side);
                poll(side);
            }
            keptChecks.forEach(Runnable::run);
            if (withForce
                    && sides.stream()
                            .allMatch(side ->
                                    side.mirror().points().isEmpty()
                                            && side.mirror().role() == Role.DESTINATION)) {
                return; // recoveries have left no point; the remedy is a new mirror
            }
            assertThat(sides)
                    .map(side -> side.mirror().role())
                    .containsExactlyInAnyOrder(Role.SOURCE, Role.DESTINATION);
            assertThat(sides.getFirst().contents()).isEqualTo(sides.getLast().contents());
            assertThat(sides).allMatch(side -> side.mirror().points().size() <= 3);
        }
    }
}
