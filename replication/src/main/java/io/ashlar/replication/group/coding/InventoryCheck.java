package io.ashlar.replication.group.coding;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentInventory;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.coding.Fragment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the unverified devices have the fragments that a group's maps name, and reports
 * that (docs/protocol.md, "Fragment inventory"). The devices answer from their index. Owned by the
 * group's shard.
 */
final class InventoryCheck {
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final CodingTerm term;
    private final DamageWatch damage;

    /** The chunks for which a device did not answer. */
    private final Deque<ChunkId> failed = new ArrayDeque<>();

    /** Null once it has ended. */
    private @Nullable GroupWalk walk;

    private long round;
    private long retryNanos;
    private boolean isBusy;

    InventoryCheck(CodingTerm term, DamageWatch damage) {
        this.term = term;
        this.damage = damage;
        retryNanos = term.environment.clock().nanos();
    }

    void onTick(long nowNanos) {
        if (!isBusy && nowNanos - retryNanos >= 0) {
            next();
        }
    }

    private void next() {
        isBusy = false;
        FragmentInventory inventory = term.group.inventory();
        if (!term.primary.isServing() || !inventory.unchecked().contains(term.group.id())) {
            return;
        }
        Set<DeviceId> devices = inventory.unverified();
        GroupWalk running = walk;
        if (round != inventory.round()) {
            round = inventory.round();
            walk =
                    term.environment.rules().has(Rule.INVENTORY_CHECKED)
                            ? new GroupWalk(term, null, ChunkId::isStripeMap)
                            : null;
            failed.clear();
            isBusy = true;
            // The device does not list the maps that it has not stored yet.
            term.primary.afterCommit(this::next);
        } else if (devices.isEmpty() || (running == null && failed.isEmpty())) {
            if (damage.isRecorded()) {
                retryNanos = term.environment.clock().nanos() + RETRY_NANOS;
                term.report(
                        new ClusterCommand.ReportInventory(
                                term.group.id(), term.primary.primaryEpoch(), round));
            }
        } else if (running == null) {
            visit(failed.removeFirst(), devices);
        } else {
            isBusy = true;
            running.next(id -> {
                if (id == null) {
                    walk = null;
                    next();
                } else {
                    visit(id, devices);
                }
            });
        }
    }

    private void visit(ChunkId id, Set<DeviceId> devices) {
        isBusy = true;
        long beganNanos = term.environment.clock().nanos();
        Consumer<Boolean> then =
                isChecked -> {
                    if (!isChecked) {
                        failed.add(id);
                    }
                    if (!isChecked && walk == null) {
                        isBusy = false;
                        retryNanos = term.environment.clock().nanos() + RETRY_NANOS;
                    } else {
                        term.environment.throttle(
                                term.group.shard(),
                                beganNanos,
                                () -> term.group.shard().execute(this::next));
                    }
                };
        term.maps.lookUp(
                id.volume(),
                id.index(),
                chunk -> {
                    List<Fragment> doubted =
                            chunk.map().fragments().stream()
                                    .filter(fragment -> devices.contains(fragment.device()))
                                    .toList();
                    var search = new FragmentSearch(term, id);
                    search.list(
                            doubted.stream().map(Fragment::device).toList(),
                            () -> {
                                boolean haveAnswered =
                                        doubted.stream()
                                                .allMatch(fragment ->
                                                        search.hasAnswered(fragment.device()));
                                if (chunk.isLost()
                                        || doubted.stream()
                                                .anyMatch(fragment ->
                                                        search.hasAnswered(fragment.device())
                                                                && !search.has(fragment))) {
                                    damage.examine(
                                            id,
                                            result ->
                                                    then.accept(
                                                            haveAnswered
                                                                    && (result.isConclusive()
                                                                            || !result.ranges()
                                                                                    .isEmpty())));
                                } else {
                                    then.accept(haveAnswered);
                                }
                            });
                });
    }
}
