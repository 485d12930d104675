package io.ashlar.simulation.space;

import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/** Draws the capacities of a run's disks, and adds space when the faults end. */
public final class SmallDisks {
    private final SimRandom random;
    private final long dataBlocks;
    private final SpaceInvariant invariant;
    private final List<SimDisk> disks = new ArrayList<>();
    private boolean isEnded;

    /**
     * @param dataBlocks the size of the workload's volumes
     */
    public SmallDisks(long seed, long dataBlocks, SpaceInvariant invariant) {
        this.invariant = invariant;
        this.random = new SimRandom(seed ^ 0x510E527FADE682D1L);
        this.dataBlocks = dataBlocks;
    }

    /** Gives a new disk room for between a tenth of the data and three times as much. */
    public void add(SimDisk disk) {
        long blocks = SimDisk.HEADROOM_BLOCKS + random.skewed(dataBlocks / 10, 3 * dataBlocks);
        disk.weighAs(blocks);
        if (!isEnded) {
            disk.limitTo(blocks);
        }
        disk.observe(invariant::onSubmitted);
        disks.add(disk);
    }

    public SpaceInvariant invariant() {
        return invariant;
    }

    /** The operator adds space, so that all work can end. */
    public void end() {
        isEnded = true;
        disks.forEach(disk -> disk.limitTo(SimDisk.UNLIMITED));
    }

    /** Runs a phase in which no disk accepts hosts' writes, however much is freed. */
    public void whileFull(Runnable phase) {
        disks.forEach(disk -> disk.setFull(true, false));
        phase.run();
        disks.forEach(disk -> disk.setFull(false, false));
    }
}
