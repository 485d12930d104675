package io.ashlar.simulation.control;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.locks.Deadline;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimKeys;
import io.ashlar.simulation.world.SimWorld;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The promises of locks at one site (docs/dev/protocol.md, "Invariants"). They are checked by what
 * exists, and no lock or delay ends within a run.
 */
final class LockInvariants {
    static final String REDUNDANCY = "C5";
    static final String SCHEDULES = "C6";
    static final String BACKUPS = "C7";
    static final String DELAYS = "C8";

    /** For a member that a latency spike has removed. */
    private static final long REJOIN_NANOS = 30 * SimWorld.SECOND;

    /** A period, and time for a retry. */
    private static final long RUN_NANOS = 90 * SimWorld.SECOND;

    /**
     * @param failures how many its pool survived when it was locked
     */
    record Locked(VolumeId volume, long layer, int failures) {}

    /** A snapshot with this layer or a later one must be locked soon. */
    private record Due(long layer, long sinceNanos) {}

    private final Site site;
    private final SortedMap<VolumeId, SortedMap<Long, Locked>> locked = new TreeMap<>();
    private final SortedMap<VolumeId, Due> due = new TreeMap<>();
    private final Map<Locked, Long> degradedSince = new HashMap<>();
    private final Map<VolumeId, Optional<Secret>> keys = new HashMap<>();

    /** Starts to check the locking schedules that the site has now. */
    LockInvariants(Site site) {
        this.site = site;
        ControlState state = site.state();
        state.schedules().values().stream()
                .filter(schedule -> schedule.lockSeconds() > 0)
                .flatMap(schedule -> schedule.volumes().stream())
                .forEach(id -> due.put(id, new Due(newestComplete(state, id), now())));
    }

    private long now() {
        return site.cluster().world().nowNanos();
    }

    List<Locked> locked() {
        return locked.values().stream().flatMap(ofVolume -> ofVolume.values().stream()).toList();
    }

    void onState(ControlState state) {
        state.locks()
                .snapshots()
                .forEach((id, locks) ->
                        locks.forEach((layer, deadline) -> {
                            if (isLasting(state, deadline)) {
                                locked.computeIfAbsent(id, _ -> new TreeMap<>())
                                        .computeIfAbsent(
                                                layer,
                                                _ ->
                                                        new Locked(
                                                                id,
                                                                layer,
                                                                failuresSurvived(state, id)));
                            }
                        }));
        for (Locked each : locked()) {
            VolumeRecord volume = state.volumes().get(each.volume);
            if (volume == null || !volume.layers().snapshots().containsKey(each.layer)) {
                throw new Violation(REDUNDANCY, site + " has lost " + each);
            }
        }
        due.replaceAll((id, wanted) ->
                new Due(Math.min(wanted.layer, newestComplete(state, id)), wanted.sinceNanos));
    }

    private static boolean isLasting(ControlState state, Deadline deadline) {
        return deadline.clockMillis() - state.locks().clockMillis()
                >= LockRun.LOCK_MINUTES * 60_000L;
    }

    /** A pool may have been given more replicas than its groups have yet. */
    private static int failuresSurvived(ControlState state, VolumeId volume) {
        Pool pool = Objects.requireNonNull(state.pools().get(state.volume(volume).pool()));
        int replicas = Math.min(pool.replicas(), holders(state, volume).size());
        return Math.min(
                replicas - 1,
                pool.coding().code().map(ErasureCode::parity).orElse(Integer.MAX_VALUE));
    }

    /** The newest layer up to which a volume's contents are consistent. */
    private static long newestComplete(ControlState state, VolumeId id) {
        Mirror mirror = state.mirrors().byVolume().get(id);
        if (mirror != null && state.mirrors().isStandby(id)) {
            return mirror.newest().map(point -> point.layers().get(id)).orElse(0L);
        }
        ImportRecord running = state.imports().running().get(id);
        return running != null ? running.base() : state.volume(id).layer();
    }

    /** Checks what may be violated only for a moment. */
    void onTick() {
        ControlState state = site.state();
        for (Locked each : locked()) {
            if (holders(each).size() > each.failures) {
                degradedSince.remove(each);
            } else if (now() - degradedSince.computeIfAbsent(each, _ -> now()) > REJOIN_NANOS) {
                throw new Violation(
                        REDUNDANCY, site + " has " + each + " only on " + holders(each));
            }
            // A running node has cached the key, so reads would not notice its loss.
            Optional<Secret> key =
                    state.volume(each.volume)
                            .key()
                            .flatMap(sealed -> VolumeKey.open(SimKeys.CLUSTER, sealed));
            if (!keys.computeIfAbsent(each.volume, _ -> key).equals(key)) {
                throw new Violation(REDUNDANCY, site + " has lost the key of " + each);
            }
            if (each.failures > 0 && state.administration().voters() == 1) {
                throw new Violation(REDUNDANCY, site + " has " + each + ", and one voter");
            }
        }
        due.replaceAll((id, wanted) -> {
            if (now() - wanted.sinceNanos < RUN_NANOS) {
                return wanted;
            }
            if (locked().stream()
                    .noneMatch(each -> each.volume.equals(id) && each.layer >= wanted.layer)) {
                throw new Violation(
                        SCHEDULES,
                        "%s has not locked layer %s of %s"
                                .formatted(site, wanted.layer, state.nameOf(id)));
            }
            return new Due(newestComplete(state, id), now());
        });
    }

    /** The members of the smallest group of a snapshot's pool. */
    List<NodeId> holders(Locked snapshot) {
        return holders(site.state(), snapshot.volume);
    }

    private static List<NodeId> holders(ControlState state, VolumeId volume) {
        return state.groupsOf(state.volume(volume).pool()).stream()
                .map(group -> List.copyOf(group.members().keySet()))
                .min(Comparator.comparingInt(List::size))
                .orElseThrow();
    }
}
