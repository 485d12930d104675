package io.ashlar.benchmarks.peers;

import io.ashlar.benchmarks.peers.stores.AshlarCluster;
import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.Load;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The measured workloads, with goals for Ashlar's rate and CPU per operation, relative to Ceph's.
 */
enum Row {
    WRITE_4K_1("write-4k-1", "random write 4 KiB, 1", new Load("randwrite", 4096, 1), 5, 0),
    WRITE_4K_32("write-4k-32", "random write 4 KiB, 32", new Load("randwrite", 4096, 32), 10, 0.1),
    THREE_4K_32(
            "three-4k-32",
            "random write 4 KiB, 32 to each of three volumes",
            new Load("randwrite", 4096, 32),
            0,
            0),
    /** The reference for {@link #LARGE_4K_32}: the same nodes and load, on a small volume. */
    SMALL_4K_32(
            "small-4k-32",
            "sparse write 4 KiB, 32, within a reduced index cache",
            new Load("sparsewrite", 4096, 32),
            0,
            0),
    LARGE_4K_32(
            "large-4k-32",
            "sparse write 4 KiB, 32, ten times that cache",
            new Load("sparsewrite", 4096, 32),
            0,
            0),
    READ_4K_1("read-4k-1", "random read 4 KiB, 1", new Load("randread", 4096, 1), 4, 0),
    READ_4K_32("read-4k-32", "random read 4 KiB, 32", new Load("randread", 4096, 32), 8, 0.125),
    WRITE_256K_8("write-256k-8", "write 256 KiB, 8", new Load("write", 256 << 10, 8), 2.2, 0.333),
    READ_256K_8("read-256k-8", "read 256 KiB, 8", new Load("read", 256 << 10, 8), 3, 0.5),
    UNCACHED_4K_1(
            "uncached-4k-1",
            "random read 4 KiB, 1, not cached",
            new Load("readonce", 4096, 1),
            0,
            0),
    UNCACHED_4K_32(
            "uncached-4k-32",
            "random read 4 KiB, 32, not cached",
            new Load("readonce", 4096, 32),
            0,
            0),
    /** The first pass after every block was overwritten once, in random order. */
    AGED_256K_8(
            "aged-256k-8",
            "random read 256 KiB, 8, aged, not cached",
            new Load("readonce", 256 << 10, 8),
            0,
            0),
    /** Later passes, since a store may defragment what was read. */
    REREAD_256K_8(
            "reread-256k-8",
            "random read 256 KiB, 8, aged, not cached, again",
            new Load("readonce", 256 << 10, 8),
            0,
            0),
    /** One operation is 1 MiB. */
    REBUILD("rebuild", "rebuild of an empty node", null, 0, 0),
    /**
     * Ashlar only, from when all groups are healthy; the goal is a fraction of its own warm rate.
     */
    FIRST(
            "first",
            "random write 4 KiB, 32, first 22 s after a node's restart",
            new Load("randwrite", 4096, 32),
            0.7,
            0),
    /** The goal is in processors. */
    IDLE("idle", "idle", null, 0, 0.03);

    private final String id;
    private final String text;
    private final @Nullable Load load;
    private final double rateGoal;
    private final double cpuGoal;

    Row(String id, String text, @Nullable Load load, double rateGoal, double cpuGoal) {
        this.id = id;
        this.text = text;
        this.load = load;
        this.rateGoal = rateGoal;
        this.cpuGoal = cpuGoal;
    }

    /** The row of an id, as options and files name it. */
    static Row of(String id) {
        return Arrays.stream(values())
                .filter(row -> row.id.equals(id))
                .findFirst()
                .orElseThrow(
                        () -> new BenchmarkException("there is no row '" + id + "'; " + ids()));
    }

    private static String ids() {
        return "there are "
                + Arrays.stream(values()).map(row -> row.id).collect(Collectors.joining(", "));
    }

    String id() {
        return id;
    }

    /** The workload and queue depth, for the tables. */
    String text() {
        return text;
    }

    Load load() {
        if (load == null) {
            throw new IllegalStateException(id + " is no load");
        }
        return load;
    }

    /** Whether it is measured in rounds on a warm store. */
    boolean isSteadyLoad() {
        return load != null && this != FIRST;
    }

    /** Whether it runs on nodes of its own, whose small heap reduces the index cache. */
    boolean hasReducedCache() {
        return this == SMALL_4K_32 || this == LARGE_4K_32;
    }

    /** The names of the volumes that it loads together; none if it loads the store's volume. */
    List<String> volumes() {
        if (this == THREE_4K_32) {
            return List.of(AshlarCluster.DEMO, "second", "third");
        }
        return hasReducedCache() ? List.of(id) : List.of();
    }

    boolean isCachedRead() {
        return this == READ_4K_1 || this == READ_4K_32 || this == READ_256K_8;
    }

    boolean isUncached() {
        return load != null && load.isReadOnce();
    }

    /** The least rate relative to the floor's; 0 if there is no goal. */
    double floorRateGoal() {
        return switch (this) {
            case WRITE_4K_1, WRITE_4K_32, UNCACHED_4K_32 -> 0.6;
            case WRITE_256K_8 -> 1;

            case AGED_256K_8, REREAD_256K_8 -> 0.7;
            default -> 0;
        };
    }

    /** The most CPU per operation relative to the floor's; 0 if there is no goal. */
    double floorCpuGoal() {
        return switch (this) {
            case WRITE_4K_32 -> 5;
            case WRITE_256K_8 -> 2.5;
            default -> 0;
        };
    }

    /** 0 if there is none. */
    double rateGoal() {
        return rateGoal;
    }

    /** 0 if there is none. */
    double cpuGoal() {
        return cpuGoal;
    }
}
