package io.ashlar.replication.group.coding;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.group.jobs.Job;
import io.ashlar.replication.group.jobs.Pass;
import io.ashlar.replication.group.jobs.Source;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the unverified devices have the fragments that a group's maps name, and reports
 * that (docs/dev/protocol.md, "Fragment inventory"). The devices answer from their index. Owned by
 * the group's shard.
 */
final class InventoryCheck extends Job<InventoryCheck.Round> {
    private static final long REPORT_NANOS = 1_000_000_000L;

    private final CodingTerm term;
    private final DamageWatch damage;

    /** The last round that is complete. */
    private long checked;

    private long reportNanos;

    InventoryCheck(CodingTerm term, DamageWatch damage) {
        super(term);
        this.term = term;
        this.damage = damage;
        this.reportNanos = nanos();
    }

    @Override
    public void onTick(long nowNanos) {
        wake();
        if (isAwaited()
                && checked == group.inventory().round()
                && nowNanos - reportNanos >= 0
                && damage.isRecorded()) {
            reportNanos = nowNanos + REPORT_NANOS;
            term.report(
                    new ClusterCommand.ReportInventory(
                            group.id(), primary.primaryEpoch(), checked));
        }
    }

    private boolean isAwaited() {
        return primary.isServing() && group.inventory().unchecked().contains(group.id());
    }

    @Override
    protected @Nullable Round plan() {
        return isAwaited() && checked != group.inventory().round() ? new Round() : null;
    }

    final class Round extends Pass<ChunkId> {
        private final long number = group.inventory().round();

        Round() {
            super(InventoryCheck.this);
        }

        @Override
        protected Source<ChunkId> items() {
            Source<ChunkId> maps = chunks().where(ChunkId::isStripeMap);
            Source<ChunkId> needed =
                    then -> {
                        if (hasUnverifiedDevices()) {
                            maps.next(then);
                        } else {
                            then.accept(null);
                        }
                    };
            // The device does not list the maps that it has not stored yet.
            return needed.after(primary::afterCommit);
        }

        @Override
        protected boolean isWanted() {
            return isAwaited() && number == group.inventory().round();
        }

        @Override
        protected void visit(ChunkId id, Step step) {
            if (!hasUnverifiedDevices()) {
                step.skip();
                return;
            }
            maps.lookUp(
                    id,
                    chunk ->
                            check(
                                    chunk,
                                    isChecked -> {
                                        if (isChecked) {
                                            step.done();
                                        } else {
                                            step.retryLater();
                                        }
                                    }));
        }

        @Override
        protected void finish(Runnable done) {
            checked = number;
            done.run();
            onTick(nanos());
        }
    }

    private boolean hasUnverifiedDevices() {
        return !group.inventory().unverified().isEmpty()
                && environment.rules().has(Rule.INVENTORY_CHECKED);
    }

    /**
     * @param done receives false if a device has not answered
     */
    private void check(ChunkIndex chunk, Consumer<Boolean> done) {
        Set<DeviceId> devices = group.inventory().unverified();
        List<Fragment> doubted =
                chunk.map().fragments().stream()
                        .filter(fragment -> devices.contains(fragment.device()))
                        .toList();
        var search = new FragmentSearch(term, chunk.id());
        List<DeviceId> asked = doubted.stream().map(Fragment::device).toList();
        search.list(asked, () -> onListed(chunk, doubted, search, done));
    }

    private void onListed(
            ChunkIndex chunk,
            List<Fragment> doubted,
            FragmentSearch search,
            Consumer<Boolean> done) {
        List<Fragment> answered =
                doubted.stream().filter(each -> search.hasAnswered(each.device())).toList();
        boolean isComplete = answered.size() == doubted.size();
        if (!chunk.isLost() && answered.stream().allMatch(search::has)) {
            done.accept(isComplete);
            return;
        }
        Predicate<ChunkCheck.Result> isKnown =
                found -> found.isConclusive() || !found.ranges().isEmpty();
        damage.examine(chunk.id(), found -> done.accept(isComplete && isKnown.test(found)));
    }
}
