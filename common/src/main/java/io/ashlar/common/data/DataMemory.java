package io.ashlar.common.data;

/**
 * Relates a node's heap, its direct memory and its budget for in-flight data (docs/install.md,
 * "Memory"). The launcher sizes the direct memory with it, and the node its queues.
 */
public final class DataMemory {
    private static final long MIB = 1 << 20;
    private static final int HEAP_PART = 8;
    private static final long BUDGET_MIN = 16 * MIB;

    /** Half of what a device's queue accepts. */
    private static final long BUDGET_MAX = 512 * MIB;

    /** Budgets that may be in direct memory: one for hosts, and six for the queues to peers. */
    private static final int DIRECT_BUDGETS = 7;

    /** For Raft, the API, receive buffers and the allocator's unused space. */
    private static final long DIRECT_BASE = 384 * MIB;

    private DataMemory() {}

    /** The limit on direct memory that a node with this heap needs. */
    public static long directBytes(long heapBytes) {
        return DIRECT_BASE + DIRECT_BUDGETS * budgetBytes(heapBytes, Long.MAX_VALUE);
    }

    /** The bytes that each stage between a host and a disk may hold. */
    public static long budgetBytes(long heapBytes, long directBytes) {
        long fitting =
                Math.min(heapBytes / HEAP_PART, (directBytes - DIRECT_BASE) / DIRECT_BUDGETS);
        return Math.clamp(fitting, BUDGET_MIN, BUDGET_MAX);
    }
}
