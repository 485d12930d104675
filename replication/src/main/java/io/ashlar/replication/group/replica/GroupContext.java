package io.ashlar.replication.group.replica;

import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.Outcome;
import io.ashlar.metadata.state.CachedWrites;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Durability;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.JobRecord;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.metadata.state.Pool;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What all that works for a group knows of it: where it stands by this node's view, and what this
 * process has proposed for it. Owned by the group's shard.
 */
public final class GroupContext {
    private static final Logger LOG = LoggerFactory.getLogger(GroupContext.class);

    private final PgId id;
    private final GroupEnvironment environment;
    private final Shard shard;
    private final Proposals proposals;
    private final Consumer<String> onLeave;
    private final Runnable onStir;
    private ControlState view;
    private long learnIds;

    /**
     * @param onLeave see {@link #leave}
     * @param onStir see {@link #stir}
     */
    public GroupContext(
            PgId id,
            GroupEnvironment environment,
            Shard shard,
            Proposals proposals,
            ControlState view,
            Consumer<String> onLeave,
            Runnable onStir) {
        this.id = id;
        this.environment = environment;
        this.shard = shard;
        this.proposals = proposals;
        this.view = view;
        this.onLeave = onLeave;
        this.onStir = onStir;
    }

    public PgId id() {
        return id;
    }

    public Shard shard() {
        return shard;
    }

    /** Takes a newer state of the replicated view. */
    public void onView(ControlState newer) {
        view = newer;
    }

    /** This process can keep nothing more of the group. */
    public void leave(String reason) {
        onLeave.accept(reason);
    }

    /** Something has happened: the next tick is due. */
    public void stir() {
        onStir.run();
    }

    /** Tells that a pass that a job wants has ended well; again, until that is known. */
    public void finishJob(long job) {
        environment
                .metadata()
                .submit(
                        new Command.FinishGroup(job, id),
                        shard,
                        outcome -> {
                            if (outcome instanceof Outcome.Unknown) {
                                shard.schedule(
                                        environment.settings().resendNanos(),
                                        () -> reportAgain(job));
                            }
                        });
    }

    /** This group has all of a layer that a job brings here. */
    public void finishLayer(long job, long layer) {
        environment
                .metadata()
                .submit(
                        new Command.FinishLayer(job, id, layer),
                        shard,
                        outcome -> {
                            if (outcome instanceof Outcome.Unknown) {
                                shard.schedule(
                                        environment.settings().resendNanos(),
                                        () -> finishLayerAgain(job, layer));
                            }
                        });
    }

    private void finishLayerAgain(long job, long layer) {
        JobRecord record = view.jobs().all().get(job);
        if (record != null
                && record.isOpen()
                && record.left().contains(id)
                && record.kind() instanceof JobKind.MovePool move
                && move.copying() == layer) {
            finishLayer(job, layer);
        }
    }

    private void reportAgain(long job) {
        JobRecord record = view.jobs().all().get(job);
        if (record != null && record.isOpen() && record.left().contains(id)) {
            finishJob(job);
        }
    }

    public ControlState view() {
        return view;
    }

    /** The log index that this group's view stands at. */
    public long viewIndex() {
        return view.index();
    }

    public int inSyncMin() {
        Pool pool = view.pools().get(id.pool());
        return pool == null ? Integer.MAX_VALUE : pool.inSyncMin();
    }

    public long nextLearnId() {
        return ++learnIds;
    }

    /** Whether a chunk of the volume lies in this group. */
    public boolean holds(VolumeRecord volume, long chunk) {
        return chunk < volume.chunkCount() && isPlaceOf(volume, chunk);
    }

    /** The same for one that perhaps only snapshots have: the volume may have been larger. */
    public boolean isPlaceOf(VolumeRecord volume, long chunk) {
        Pool pool = view.pools().get(volume.pool());
        return pool != null
                && chunk < Limits.VOLUME_BYTES_MAX / volume.chunkBytes()
                && volume.placementGroup(chunk, pool).equals(id);
    }

    public boolean isDeleted(VolumeId volume) {
        return volume.value() < view.nextVolumeId() && !view.volumes().containsKey(volume);
    }

    /** Whether nothing of a volume is to be here: it is gone, or in another pool. */
    public boolean isForeign(VolumeId volume) {
        VolumeRecord record = view.volumes().get(volume);
        return record == null ? isDeleted(volume) : !PoolMoves.mayLieIn(view, record, id.pool());
    }

    /** Whether another process of its node has registered since. */
    public boolean isGone(ProcessId process) {
        NodeRecord node = view.nodes().get(process.node());
        return node == null || node.incarnation() != process.incarnation();
    }

    public boolean isRegistered(ProcessId process) {
        return !isGone(process);
    }

    /**
     * Learners whose promotion is proposed: their answers and leases are needed from the proposal
     * on.
     */
    public List<ProcessId> boundLearners() {
        return environment.rules().has(Rule.BIND_PROPOSAL) ? proposals.added() : List.of();
    }

    /**
     * Whether the lead may be another's already: its holder has given up its lease and admits
     * nothing until its view shows the outcome.
     */
    public boolean handsOver() {
        return environment.rules().has(Rule.YIELD_LEASE) && proposals.handsOver();
    }

    /** Whether the outcome of something that this process proposed is open. */
    public boolean isChanging() {
        return !proposals.isEmpty();
    }

    /**
     * Whether this process may be the only member, before its view shows it: then it confirms only
     * what is on stable storage.
     */
    public boolean mayBeAlone() {
        return environment.rules().has(Rule.SHRINK_FORCES) && proposals.mayBeAlone();
    }

    /** Whether members may have in their caches only what was acknowledged. */
    public boolean mayCache() {
        return CachedWrites.mayBeIn(view, id.pool());
    }

    /** The same of one volume. */
    public boolean mayCache(VolumeId volume) {
        VolumeRecord record = view.volumes().get(volume);
        return record != null && record.traits().durability() == Durability.REPLICATED;
    }

    /** Counts and logs a damaged block that a read has found on this node. */
    public void noteDamage(DeviceId device, ReadResult.Corrupt damage) {
        environment.counters().corrupt.increment();
        LOG.warn("{}: damaged block on device {}: {}", id, device, damage);
    }
}
