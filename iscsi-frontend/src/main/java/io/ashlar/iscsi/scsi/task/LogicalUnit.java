package io.ashlar.iscsi.scsi.task;

import io.ashlar.volume.VolumeInfo;
import org.jspecify.annotations.Nullable;

/** A volume as one I_T nexus sees it (I_T_L nexus), with its pending unit attentions. */
public final class LogicalUnit {
    /**
     * By default, commands aborted by another nexus complete immediately with TASK ABORTED (ADR
     * 12).
     */
    public static final boolean TAS_BY_DEFAULT = true;

    private VolumeInfo volume;

    /** Bits of {@link UnitAttention}. */
    private int pending = UnitAttention.POWER_ON.bit();

    private boolean descriptorSense;
    private boolean taskAborted = TAS_BY_DEFAULT;

    public LogicalUnit(VolumeInfo volume) {

        this.volume = volume;
    }

    public VolumeInfo volume() {
        return volume;
    }

    public void update(VolumeInfo newer) {
        volume = newer;
    }

    public int blockBytes() {
        return volume.logicalBlockBytes();
    }

    public long blocks() {
        return volume.bytes() / volume.logicalBlockBytes();
    }

    public boolean isInRange(long lba, long count) {
        return lba >= 0 && count >= 0 && lba <= blocks() && count <= blocks() - lba;
    }

    public void checkRange(long lba, long count) throws Refusal {
        if (!isInRange(lba, count)) {
            throw new Refusal(Sense.LBA_OUT_OF_RANGE);
        }
    }

    /** D_SENSE of the control mode page, as this nexus has set it. */
    public boolean hasDescriptorSense() {
        return descriptorSense;
    }

    public void descriptorSense(boolean isSet) {
        descriptorSense = isSet;
    }

    /** TAS of the control mode page, as this nexus has set it. */
    public boolean hasTaskAborted() {
        return taskAborted;
    }

    public void taskAborted(boolean isSet) {
        taskAborted = isSet;
    }

    public void raise(UnitAttention condition) {
        if (condition.isReset()) {
            descriptorSense = false;
            taskAborted = TAS_BY_DEFAULT;
        }
        boolean isCovered = false;
        for (UnitAttention each : UnitAttention.values()) {
            isCovered |= (pending & each.bit()) != 0 && (each.covered() & condition.bit()) != 0;
        }
        if (condition != UnitAttention.COMMANDS_CLEARED || !isCovered) {
            pending = (pending & ~condition.covered()) | condition.bit();
        }
    }

    public void clear(UnitAttention condition) {
        pending &= ~condition.bit();
    }

    /** Returns the highest-priority unit attention without clearing it, or null. */
    public @Nullable UnitAttention firstAttention() {
        return pending == 0 ? null : UnitAttention.values()[Integer.numberOfTrailingZeros(pending)];
    }

    public int attentions() {
        return Integer.bitCount(pending);
    }

    /** Returns and clears the highest-priority unit attention, or returns null. */
    public @Nullable Sense takeAttention() {
        UnitAttention first = firstAttention();
        if (first == null) {
            return null;
        }
        clear(first);
        return first.sense();
    }
}
