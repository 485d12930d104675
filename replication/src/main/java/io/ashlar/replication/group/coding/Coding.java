package io.ashlar.replication.group.coding;

import io.ashlar.common.ChunkId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.group.blocks.BlockRepair;
import io.ashlar.replication.group.blocks.ChangedChunks;
import io.ashlar.replication.group.blocks.FrozenReader;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.blocks.StripeCheck;
import io.ashlar.replication.group.blocks.StripeMaps;
import io.ashlar.replication.group.maintenance.MaintenanceTask;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.FragmentMessage;
import java.util.NavigableSet;
import java.util.function.Consumer;

/** A primary's work on the stripes of its group (ADR 45). Owned by the group's shard. */
public final class Coding implements MaintenanceTask, StripeCheck.Checker {
    private final CodingTerm term;
    private final Encoding encoding;
    private final StripeAudit audit;
    private final NavigableSet<ChunkId> damaged;
    private boolean isChecking;

    public Coding(
            PrimaryTerm primary,
            GroupContext group,
            GroupEnvironment environment,
            Replica replica,
            RangeLock gate,
            BlockRepair repair,
            StripeMaps maps,
            FrozenReader reader,
            ChangedChunks changes) {
        term = new CodingTerm(primary, group, environment, replica, maps);
        encoding = new Encoding(term, gate, repair, changes);
        audit = new StripeAudit(term, encoding);
        damaged = reader.damaged();
        maps.listen(this::onReplaced);
    }

    /** The group's stripes. It is too low until the term's first walk has ended. */
    public EncodedSpace space() {
        return audit.space();
    }

    private void onReplaced(ChunkId id, StripeMap former, StripeMap present) {
        audit.onReplaced(id, former, present);
        if (present.stripes().stream().anyMatch(Stripe::isSparse)) {
            encoding.request(id);
        }
    }

    @Override
    public void onView(ControlState former) {
        if (!former.pools().equals(term.group.view().pools())) {
            onTick(term.environment.clock().nanos());
        }
    }

    @Override
    public void onTick(long nowNanos) {
        audit.onTick(nowNanos);
        encoding.onTick(nowNanos, audit.hasCounted());
        if (!isChecking && !damaged.isEmpty() && term.mayWork()) {
            isChecking = true;
            check(damaged.removeFirst(), _ -> isChecking = false);
        }
    }

    @Override
    public boolean isIdle(long nowNanos) {
        return damaged.isEmpty();
    }

    @Override
    public void check(ChunkId map, Consumer<StripeCheck> done) {
        audit.repair(map, true, repair -> done.accept(repair.result()));
    }

    /**
     * @param done receives whether all fragments were examined; not called after the term has ended
     */
    public void onOffer(FragmentMessage.Offer offer, Consumer<Boolean> done) {
        new UnusedFragments(term, offer, done).next();
    }

    @Override
    public void close() {
        term.close();
    }
}
