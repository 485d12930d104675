package io.ashlar.replication.group.blocks;

import io.ashlar.common.ChunkId;
import io.ashlar.replication.group.replica.GroupContext;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The chunks in which a primary has encountered damage, and those whose damage it knows. Each is
 * named by the id of its stripe map. Owned by the group's shard.
 */
public final class Suspects {
    private static final int REPORTED_MAX = 4096;

    private final GroupContext group;
    private final SequencedSet<ChunkId> reported = new LinkedHashSet<>();
    private final Set<ChunkId> written = new LinkedHashSet<>();
    private final Set<ChunkId> known = new HashSet<>();
    private Consumer<ChunkId> reclaim = _ -> {};

    Suspects(GroupContext group) {
        this.group = group;
    }

    /** Asks for a check of the chunk, in all its layers. */
    public void add(ChunkId chunk) {
        if (reported.size() < REPORTED_MAX) {
            reported.add(chunk.in(ChunkId.STRIPE_MAP_LAYER));
            group.markActive();
        }
    }

    /** A write may have replaced lost blocks. */
    void onAppend(ChunkId chunk) {
        if (!known.isEmpty() && isKnown(chunk.in(ChunkId.STRIPE_MAP_LAYER))) {
            written.add(chunk.in(ChunkId.STRIPE_MAP_LAYER));
            group.markActive();
        }
    }

    /** The chunks to check, oldest report first. The caller removes those that it takes. */
    public SequencedSet<ChunkId> reported() {
        return reported;
    }

    /** The chunks with known damage that were written. The caller removes those that it takes. */
    public Set<ChunkId> written() {
        return written;
    }

    /** Sets the task that frees damaged blocks that no reader references. */
    public void reclaimBy(Consumer<ChunkId> task) {
        reclaim = task;
    }

    public void reclaim(ChunkId id) {
        reclaim.accept(id);
    }

    public boolean isKnown(ChunkId id) {
        return known.contains(id);
    }

    public void setKnown(ChunkId id, boolean isDamaged) {
        if (isDamaged) {
            known.add(id);
        } else {
            known.remove(id);
        }
    }
}
