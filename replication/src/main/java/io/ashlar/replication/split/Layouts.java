package io.ashlar.replication.split;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.PgId;
import io.ashlar.common.Striping;
import io.ashlar.replication.coding.Fragment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The layouts of the replicas on one device. Any thread may read an entry's volatile fields; all
 * else requires this object's monitor.
 */
final class Layouts {
    /** A group that is stored on the device, or that this process has used there. */
    static final class Entry {
        volatile Layout layout;

        /** Whether a write has completed, with the layout if that needs a record. */
        volatile boolean isRecorded;

        /** Whether the device may have chunks or records of the replica. */
        boolean isStored;

        /** Whether this process has opened the group here. */
        boolean isOpened;

        /**
         * The tasks that wait for the replica's deletion or creation; null if neither is under way.
         */
        @Nullable List<Runnable> waiting;

        Entry(Layout layout) {
            this.layout = layout;
        }

        void release() {
            List<Runnable> tasks = Objects.requireNonNull(waiting);
            waiting = null;
            tasks.forEach(Runnable::run);
        }
    }

    private final Map<PgId, Entry> entries = new ConcurrentHashMap<>();

    /** The newest known striping of each pool, which new replicas get. */
    private final Map<Integer, Striping> stripings = new ConcurrentHashMap<>();

    /** The ids with an {@link Layout.State#ERASED} record. */
    final SortedSet<PgId> erased = new TreeSet<>();

    /** Thread-safe. */
    final Set<PgId> fragmentHomes = new ConcurrentSkipListSet<>();

    /** Blocks while it reads the device. */
    Layouts(ChunkDevice device) {
        var records = device.layouts();
        for (PgId pg : device.groups()) {
            if (Fragment.isHome(pg)) {
                fragmentHomes.add(pg);
                continue;
            }
            var record = records.get(pg);
            Layout layout = record == null ? Layout.unsplit(pg) : Layout.decode(pg, record);
            switch (layout.state()) {
                case LIVE -> store(pg, layout);
                case ERASING -> hold(pg, layout);
                case ERASED -> erased.add(pg);
            }
        }
    }

    /** Records a replica whose layout is on the device. */
    void store(PgId pg, Layout layout) {
        Entry entry = of(pg);
        entry.layout = layout;
        entry.isStored = true;
        entry.isRecorded = true;
    }

    /**
     * Records a replica that is being deleted or created. Its writes wait for {@link
     * Entry#release}.
     */
    void hold(PgId pg, Layout layout) {
        Entry entry = of(pg);
        entry.isRecorded = false;
        entry.layout = layout;
        entry.isStored = true;
        entry.waiting = new ArrayList<>();
    }

    /** Records that the device has nothing of a replica. */
    void clear(PgId pg) {
        Entry entry = of(pg);
        entry.isRecorded = false;
        entry.layout = Layout.of(pg, entry.layout.striping());
        entry.isStored = false;
    }

    @Nullable Entry find(PgId pg) {
        return entries.get(pg);
    }

    /** Returns the entry, which for an unknown group is that of an empty replica. */
    Entry of(PgId pg) {
        Entry entry = entries.get(pg);
        return entry != null
                ? entry
                : entries.computeIfAbsent(
                        pg, _ -> new Entry(Layout.of(pg, stripings.get(pg.pool()))));
    }

    void note(int pool, Striping striping) {
        stripings.merge(pool, striping, (a, b) -> a.count() >= b.count() ? a : b);
    }

    /** The stored groups in a state. */
    SortedSet<PgId> stored(Layout.State state) {
        SortedSet<PgId> groups = new TreeSet<>();
        entries.forEach((pg, entry) -> {
            if (entry.isStored && entry.layout.state() == state) {
                groups.add(pg);
            }
        });
        return groups;
    }

    /** Whether a stored group other than {@code except} has chunks or records under an id. */
    boolean isUsed(PgId id, @Nullable PgId except) {
        return entries.entrySet().stream()
                .anyMatch(each ->
                        each.getValue().isStored
                                && !each.getKey().equals(except)
                                && (each.getKey().equals(id)
                                        || each.getValue().layout.home().equals(id)));
    }
}
