package io.ashlar.replication.local;

import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.GroupStatus;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.group.PlacementGroup;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.CatchUpMessage;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.ReconcileAfterSplit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The open groups of a process, divided among its shards. Thread-safe. */
public final class LocalGroups {
    private final GroupEnvironment environment;
    private final List<ShardGroups> byShard = new ArrayList<>();

    public LocalGroups(GroupEnvironment environment, LocalDevices devices, List<Shard> shards) {
        this.environment = environment;
        for (Shard shard : shards) {
            byShard.add(new ShardGroups(this, environment, devices, shard));
        }
    }

    /** Starts watching the view and ticking. Running the results stops that. */
    public List<Runnable> start() {
        return byShard.stream().map(ShardGroups::start).toList();
    }

    /** Opens the groups that had no device. */
    public void onDeviceAdded() {
        byShard.forEach(ShardGroups::refresh);
    }

    /** Opens the groups that have waited for a split, on all shards. */
    void placeAgain() {
        byShard.forEach(ShardGroups::placeSoon);
    }

    ShardGroups of(PgId pg) {
        return byShard.get(Math.floorMod(pg.index() + pg.pool(), byShard.size()));
    }

    /** A group that is open; use it only on its shard. */
    public Optional<PlacementGroup> group(PgId pg) {
        return Optional.ofNullable(of(pg).slot(pg)).map(slot -> slot.group);
    }

    /** Whether this process was a secondary of the group up to half a second ago. */
    public boolean isSecondary(PgId pg) {
        ShardGroups.Slot slot = of(pg).slot(pg);
        return slot != null && slot.status.role() == GroupStatus.Role.SECONDARY;
    }

    /** The status of each group, up to half a second old. */
    public List<GroupStatus> statuses() {
        return slots().map(slot -> slot.status).toList();
    }

    /** The scrub status of the groups of which this process is primary, equally old. */
    public List<ScrubStatus> scrubs() {
        return slots().flatMap(slot -> slot.scrub.stream()).toList();
    }

    /** The stripes of the groups of which this process is primary, by pool; equally old. */
    public SortedMap<Integer, EncodedSpace> encodedSpace() {
        return slots().collect(
                        Collectors.toMap(
                                slot -> slot.group.id().pool(),
                                slot -> slot.encoded,
                                EncodedSpace::plus,
                                TreeMap::new));
    }

    private Stream<ShardGroups.Slot> slots() {
        return byShard.stream()
                .flatMap(groups -> groups.slots().stream())
                .sorted(Comparator.comparing(slot -> slot.group.id()));
    }

    /** Runs a task on a group's shard, with the instance that is open by then. */
    public void withGroup(PgId pg, Consumer<PlacementGroup> task, Runnable ifClosed) {
        ShardGroups groups = of(pg);
        groups.shard.execute(() -> {
            ShardGroups.Slot slot = groups.slot(pg);
            if (slot == null) {
                ifClosed.run();
            } else {
                task.accept(slot.group);
            }
        });
    }

    /** Delivers a message from another replica. */
    public void deliver(ProcessId from, GroupMessage message) {
        ShardGroups groups = of(message.pg());
        if (message instanceof ReconcileAfterSplit request) {
            groups.shard.execute(() -> groups.onReconcileAfterSplit(from, request));
        } else if (!isKeptOut(from, message)) {
            withGroup(message.pg(), group -> group.onMessage(from, message), () -> {});
        }
    }

    private boolean isKeptOut(ProcessId from, GroupMessage message) {
        return message instanceof CatchUpMessage.ResumableJoin request
                && environment
                        .faults()
                        .keepsOut(request.pg(), from, request.join().device(), request.resumes());
    }

    /** A process has released its leases, so a takeover may be due at the next tick. */
    public void onLeasesReleased() {
        byShard.forEach(groups -> groups.shard.execute(groups::endIdle));
    }

    /** A stream to a process was established. */
    public void onConnected(ProcessId peer) {
        byShard.forEach(groups -> groups.shard.execute(() -> groups.onConnected(peer)));
    }

    /** Checks the groups of the current shard. */
    public void checkInvariants() {
        for (ShardGroups groups : byShard) {
            if (groups.shard.isCurrent()) {
                groups.checkInvariants();
            }
        }
    }
}
