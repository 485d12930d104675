package io.ashlar.control.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas.PeerAttributes;
import io.ashlar.api.Schemas.PeerReport;
import io.ashlar.api.Schemas.PeerSnapshot;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.MirrorQueries;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.testsupport.Fixtures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/** A real control state machine, with a map in place of the blocks of each layer. */
final class ModelCluster {
    static final UUID MIRROR = new UUID(1, 1);
    static final int BLOCK = 4096;
    static final String PROJECT = "acme";

    private static final ControlState FOUNDED = Fixtures.founded().state();

    private record Place(VolumeId volume, long layer, int block) {}

    private final Map<Place, Integer> blocks = new HashMap<>();
    ControlState state = FOUNDED;

    /** Whether transfers fail for lack of space. */
    boolean isFull;

    Outcome.Reason lastRefusal;

    ModelCluster(int formatVersion) {
        state = state.withVersions(state.versions().withActive(formatVersion));
        apply(
                new MirrorCommand.SetMirrorPeer(
                        new MirrorPeer("other", Optional.empty(), Optional.empty()),
                        Optional.empty()));
        apply(new ProjectCommand.CreateProject(PROJECT, quotas(0)));
    }

    static ProjectAmounts quotas(long snapshots) {
        return new ProjectAmounts(Long.MAX_VALUE, Long.MAX_VALUE, snapshots, Long.MAX_VALUE);
    }

    /** What the peer's API would answer now. */
    PeerDetails details() {
        return new PeerDetails() {
            @Override
            public List<PeerAttributes> attributes(UUID point) {
                return PeerReports.attributes(mirror());
            }

            @Override
            public List<PeerSnapshot> snapshots(UUID key, UUID digest) {
                return UserSnapshots.list(state, mirror().volume(key).orElseThrow());
            }
        };
    }

    /** By key. */
    Map<UUID, MirrorAttributes> attributes() {
        Map<UUID, MirrorAttributes> all = new HashMap<>();
        mirror().volumes()
                .forEach((id, key) -> all.put(key, MirrorQueries.attributes(state, volume(id))));
        return all;
    }

    /** The contents of a volume's users' snapshots, by reference. */
    Map<UUID, List<Integer>> snapshots(VolumeId id) {
        Map<UUID, List<Integer>> all = new HashMap<>();
        UserSnapshots.list(state, id)
                .forEach(each ->
                        all.put(
                                UserSnapshots.reference(each),
                                read(id, volume(id).layers().snapshots().get(each.layer()))));
        return all;
    }

    /** Whether a host can write to it. */
    boolean serves(VolumeId id) {
        return volume(id) != null && volume(id).anyHostLun() >= 0 && state.permits(id, "host");
    }

    static VolumeCommand.CreateVolume creation(String name, long bytes) {
        return new VolumeCommand.CreateVolume(
                name, "default", bytes, 1 << 22, 512, 0, Fixtures.node(1, 101).process(), -1);
    }

    boolean apply(Command command) {
        Result result = ControlStateMachine.apply(state, state.index() + 1, command);
        state = result.state();
        lastRefusal =
                result.outcome() instanceof Outcome.Rejected rejected ? rejected.reason() : null;
        return result.outcome() instanceof Outcome.Applied;
    }

    Mirror mirror() {
        return state.mirrors().withId(MIRROR).orElseThrow();
    }

    PeerReport report() {
        return PeerReports.of(state, mirror());
    }

    VolumeRecord volume(VolumeId id) {
        return state.volumes().get(id);
    }

    boolean change(long revision, MirrorChange change) {
        SortedMap<VolumeId, Long> held = new TreeMap<>();
        if (change instanceof MirrorChange.BehindBarrier) {
            mirror().volumes().keySet().forEach(id -> held.put(id, volume(id).accessEpoch()));
        }
        ControlState before = state;
        boolean isApplied = apply(new MirrorCommand.ChangeMirror(MIRROR, revision, held, change));
        for (VolumeId id : held.keySet()) {
            if (isApplied && volume(id) != null) {
                assertThat(volume(id).layer())
                        .as("the layer that ends the barrier")
                        .isGreaterThan(before.volumes().get(id).layer());
            }
        }
        return isApplied;
    }

    /** Returns whether the owner admits it. */
    boolean write(String initiator, VolumeId id, int block, int value) {
        boolean isAdmitted = state.permits(id, initiator);
        if (isAdmitted) {
            blocks.put(new Place(id, volume(id).layer(), block), value);
        }
        return isAdmitted;
    }

    /** Whether the layer that is open in this record has been written to. */
    boolean hasWrites(VolumeRecord volume) {
        return blocks.keySet().stream()
                .anyMatch(
                        place -> place.volume.equals(volume.id()) && place.layer == volume.layer());
    }

    /** By key. */
    Map<UUID, List<Integer>> contents() {
        Map<UUID, List<Integer>> all = new HashMap<>();
        mirror().volumes()
                .forEach((id, key) ->
                        all.put(key, read(volume(id).layers().layers(id), volume(id).bytes())));
        return all;
    }

    /** By key; empty if the point does not exist. */
    Map<UUID, List<Integer>> contents(UUID point) {
        Map<UUID, List<Integer>> all = new HashMap<>();
        for (UUID key : mirror().volumes().values()) {
            PointReader.Local.of(state, mirror(), point, key)
                    .ifPresent(found -> all.put(key, read(found.volume(), found.snapshot())));
        }
        return all;
    }

    List<Integer> read(VolumeId volume, SnapshotRecord snapshot) {
        return read(snapshot.layers(volume), snapshot.bytes());
    }

    private List<Integer> read(List<LayerSpan> spans, long bytes) {
        return IntStream.range(0, (int) (bytes / BLOCK))
                .mapToObj(block -> readBlock(spans, block))
                .toList();
    }

    private int readBlock(List<LayerSpan> spans, int block) {
        for (LayerSpan span : spans) {
            for (long layer = span.last(); layer >= span.first(); layer--) {
                Integer value = blocks.get(new Place(span.volume(), layer, block));
                if (value != null) {
                    return value;
                }
            }
        }
        return 0;
    }
}
