package io.ashlar.control.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas.PeerSnapshot;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.Mirror.Role;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorIncoming;
import io.ashlar.metadata.mirrors.MirrorSnapshot;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.ImportBook;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/** One seeded run of {@link MirrorModelTest}: hosts, operators and workers on two clusters. */
final class ModelRun {
    private static final String PREFIX = ModelCluster.PROJECT + ":";

    final List<ModelCluster> sides;
    final ModelInvariants invariants;
    private final List<Runnable> inFlight = new ArrayList<>();
    private final List<Runnable> late = new ArrayList<>();
    private final Map<ModelCluster, TransferFailures> failures = new HashMap<>();

    /** Points whose transfer can never finish. */
    private final Set<UUID> doomed = new HashSet<>();

    private final Random random;
    private final boolean withForce;

    private int counter;
    private long calmMillis;

    ModelRun(Random random, boolean withForce, int formatVersion) {
        this.random = random;
        this.withForce = withForce;
        sides = List.of(new ModelCluster(formatVersion), new ModelCluster(formatVersion));
        var volumes = new TreeMap<VolumeId, UUID>();
        volumes.put(newVolume(sides.getFirst()), newId());
        volumes.put(newVolume(sides.getFirst()), newId());
        for (ModelCluster side : sides) {
            assertThat(
                            side.apply(
                                    new MirrorCommand.CreateMirror(
                                            "m",
                                            ModelCluster.MIRROR,
                                            "other",
                                            volumes,
                                            "default",
                                            new Mirror.Settings(10, 0, false))))
                    .isTrue();
            volumes.clear();
            failures.put(side, new TransferFailures(() -> counter * 20_000_000_000L));
        }
        invariants = new ModelInvariants(sides, withForce);
        submit(sides.getFirst(), 0, new MirrorChange.SetSnapshots(random.nextBoolean()));
    }

    UUID newId() {
        return new UUID(0, ++counter);
    }

    long millis() {
        return counter * 500L;
    }

    VolumeId newVolume(ModelCluster side) {
        side.apply(
                ModelCluster.creation(PREFIX + "v" + ++counter, 3 * ModelCluster.BLOCK)
                        .withIsForEveryHost(true));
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
            } else if (dice < 3) {
                changeConditions(side);
            } else if (dice < 7
                    && side.mirror().role() == Role.SOURCE
                    && !side.mirror().volumes().isEmpty()) {
                edit(side, side.volume(any(side.mirror().volumes().keySet())));
            } else if (dice < 14 && !side.mirror().volumes().isEmpty()) {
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
                                    new VolumeCommand.GrowVolume(
                                            id,
                                            volume.bytes(),
                                            volume.bytes() + ModelCluster.BLOCK));
                    case 1 -> side.apply(new SnapshotCommand.Revert(id, epoch, layer));
                    case 2 ->
                            side.apply(new SnapshotCommand.FormatVolume(id, epoch, volume.layer()));
                    case 3 -> side.apply(new SnapshotCommand.DeleteSnapshot(id, layer));
                    case 4 -> side.apply(new VolumeCommand.TrashVolume(id, epoch, 1));
                    case 5 ->
                            side.mirror()
                                    .transfer()
                                    .filter(each ->
                                            side.apply(
                                                    new VolumeCommand.CancelImport(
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
            assertThat(side.volume(id).isTrashed()).isFalse();
            invariants.onWrite(side);
        }
    }

    /** Renames, swaps, labels, limits and snapshots of a source's volume. */
    void edit(ModelCluster side, VolumeRecord volume) {
        VolumeId id = volume.id();
        List<PeerSnapshot> snapshots = UserSnapshots.list(side.state, id);
        long layer = snapshots.isEmpty() ? 0 : any(snapshots).layer();
        switch (random.nextInt(9)) {
            case 0 -> rename(side, id, PREFIX + "r" + ++counter);
            case 1 -> {
                VolumeRecord other = side.volume(any(side.mirror().volumes().keySet()));
                rename(side, id, PREFIX + "spare");
                rename(side, other.id(), volume.name());
                rename(side, id, other.name());
            }
            case 2 ->
                    side.apply(
                            new VolumeCommand.LabelVolume(
                                    id,
                                    new TreeMap<>(Map.of("k" + random.nextInt(3), "v" + ++counter)),
                                    new TreeSet<>(Set.of("k" + random.nextInt(3)))));
            case 3 ->
                    side.apply(
                            new VolumeCommand.LimitVolume(
                                    id, new QosLimits(100L * random.nextInt(3), 0, 0)));
            case 4 -> side.apply(new SnapshotCommand.DeleteSnapshot(id, layer));
            case 5 ->
                    side.apply(
                            new SnapshotCommand.ChangeSnapshot(
                                    id,
                                    layer,
                                    Optional.of("s" + random.nextInt(6)),
                                    Optional.empty()));
            default -> {
                side.apply(
                        SnapshotCommand.TakeSnapshots.at(
                                new TreeMap<>(Map.of(id, volume.accessEpoch())),
                                "s" + random.nextInt(6),
                                ++counter));
                invariants.onSnapshot(side, id);
            }
        }
    }

    static void rename(ModelCluster side, VolumeId id, String name) {
        side.apply(new VolumeCommand.RenameVolume(id, side.volume(id).name(), name));
    }

    void changeConditions(ModelCluster side) {
        switch (random.nextInt(6)) {
            case 0 -> side.isFull = true;
            case 1, 2 -> side.isFull = false;
            case 3 ->
                    side.apply(
                            new ProjectCommand.SetQuotas(
                                    ModelCluster.PROJECT,
                                    ModelCluster.quotas(4L * random.nextInt(4))));
            case 4 -> submit(side, 0, new MirrorChange.SetSnapshots(random.nextInt(4) > 0));
            default -> {
                if (random.nextInt(3) == 0) {
                    upgrade(side);
                }
            }
        }
    }

    static void upgrade(ModelCluster side) {
        side.state = side.state.withVersions(side.state.versions().withActive(6));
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

    MirrorPlanner.Step plan(ModelCluster side, ControlState state, Mirror mirror, UUID newId) {
        ModelCluster peer = peerOf(side);
        return new MirrorPlanner(state, mirror, peer.report(), peer.details(), failures.get(side))
                .next(millis(), newId);
    }

    void poll(ModelCluster side) {
        ControlState state = side.state;
        Mirror mirror = side.mirror();
        inFlight.add(() -> {
            switch (plan(side, state, mirror, newId())) {
                case MirrorPlanner.Change(var change) -> submit(side, mirror.revision(), change);
                case MirrorPlanner.CreateCopy(var volume, long bytes) ->
                        submit(
                                side,
                                mirror.revision(),
                                new MirrorChange.AddCopy(
                                        volume.key(),
                                        ModelCluster.creation(volume.name(), bytes)
                                                .withIsForEveryHost(true)));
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
        MirrorIncoming incoming = mirror.extras().incoming();
        List<Integer> target =
                peerOf(side)
                        .contents(
                                incoming.snapshot()
                                        .map(MirrorSnapshot::reference)
                                        .orElse(transfer.point()))
                        .get(key);
        List<Integer> base =
                running.base() == 0
                        ? List.of()
                        : peerOf(side)
                                .contents(
                                        Optional.ofNullable(incoming.bases().get(id))
                                                .map(MirrorIncoming.Base::reference)
                                                .or(transfer::base)
                                                .orElseThrow())
                                .get(key);
        if (target == null || base == null) {
            return;
        }
        inFlight.add(() -> {
            boolean fails = side.isFull || doomed.contains(transfer.point());
            for (int block = 0; block < (fails ? 1 : target.size()); block++) {
                if (!target.get(block).equals(block < base.size() ? base.get(block) : 0)) {
                    side.write(running.host(), id, block, target.get(block));
                }
            }
            if (!fails) {
                receive(side, state, mirror, left.subList(1, left.size()));
            } else if (incoming.snapshot().isPresent()) {
                skip(side, incoming, transfer);
            } else {
                submit(side, 0, new MirrorChange.Stall(transfer.stream()));
            }
        });
    }

    void skip(ModelCluster side, MirrorIncoming incoming, Mirror.Transfer transfer) {
        failures.get(side)
                .skip(incoming.snapshot().orElseThrow().reference(), transfer.point(), "failed");
    }

    /** The Raft client applies a command at most once. */
    void submit(ModelCluster side, long revision, MirrorChange change) {
        var isSent = new AtomicBoolean();
        inFlight.add(() -> {
            if (isSent.getAndSet(true)) {
                return;
            }
            ControlState state = side.state;
            Mirror before = side.mirror();
            var former = side.contents();
            if (before.transfer().isPresent() || !before.extras().displaced().isEmpty()) {
                before.newest().ifPresent(point -> former.putAll(side.contents(point.id())));
            }
            if (side.change(revision, change)) {
                invariants.onChange(side, change, state, former);
            } else if (side.lastRefusal == Outcome.Reason.QUOTA) {
                onQuota(side, change, before);
            }
        });
    }

    void onQuota(ModelCluster side, MirrorChange change, Mirror before) {
        switch (change) {
            case MirrorChange.BeginWith(var begin, var incoming)
                    when incoming.snapshot().isPresent() ->
                    skip(side, incoming, begin.transfer());
            case MirrorChange.Finish _ when before.extras().incoming().snapshot().isPresent() ->
                    skip(side, before.extras().incoming(), before.transfer().orElseThrow());
            default -> throw new AssertionError("M7: a snapshot quota refuses " + change);
        }
    }

    void drain() {
        while (!inFlight.isEmpty()) {
            inFlight.removeFirst().run();
        }
    }

    /** With a reliable link, and an operator who follows the remedies. */
    void converge() {
        for (int round = 0, idle = 0; round < 200 && idle < 2; round++) {
            drain();
            ModelCluster side = sides.get(round % 2);
            MirrorPlanner.Step step = plan(side, side.state, side.mirror(), new UUID(0, 0));
            idle = step == MirrorPlanner.Plain.WAIT && hasCaughtUp() ? idle + 1 : 0;
            if (step == MirrorPlanner.Plain.NO_SOURCE) {
                submit(side, 0, new MirrorChange.Promote(side.mirror().role()));
            }
            resyncIfSplit(side);
            poll(side);
        }
        drain();
    }

    /** Whether both have a point that was taken after the last disturbance. */
    boolean hasCaughtUp() {
        return sides.stream()
                .allMatch(side ->
                        side.mirror()
                                .recoveryPoint()
                                .filter(point -> point.millis() > calmMillis)
                                .isPresent());
    }

    void settle() {
        calmMillis = millis();
        drain();
        for (ModelCluster side : sides) {
            side.isFull = false;
            // A point that was being received fails for good; only a newer one can arrive.
            if (peerOf(side).mirror().role() == Role.SOURCE) {
                side.mirror().transfer().ifPresent(transfer -> doomed.add(transfer.point()));
            }
        }
        converge();
        invariants.checkKeptData();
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
        ModelCluster source = sides.get(sides.getFirst().mirror().role() == Role.SOURCE ? 0 : 1);
        ModelCluster destination = peerOf(source);
        assertThat(destination.contents(destination.mirror().points().getLast().id()))
                .as("M7")
                .isEqualTo(source.contents());
        assertThat(sides).allMatch(side -> side.mirror().points().size() <= 3);

        for (ModelCluster side : sides) {
            upgrade(side);
            side.apply(
                    new ProjectCommand.SetQuotas(ModelCluster.PROJECT, ModelCluster.quotas(1000)));
        }
        calmMillis = millis();
        counter += 100; // skipped snapshots are due again
        submit(source, 0, new MirrorChange.SetSnapshots(true));
        submit(source, 0, new MirrorChange.Demote(newId(), millis()));
        converge();
        assertThat(destination.mirror().role()).isEqualTo(Role.SOURCE);
        assertThat(source.contents(source.mirror().points().getLast().id()))
                .isEqualTo(destination.contents());
        source.mirror()
                .volumes()
                .forEach((id, key) ->
                        destination
                                .mirror()
                                .volume(key)
                                .ifPresent(copy ->
                                        assertThat(destination.snapshots(copy))
                                                .containsAllEntriesOf(source.snapshots(id))));
        invariants.checkAllAreMirrored();
    }
}
