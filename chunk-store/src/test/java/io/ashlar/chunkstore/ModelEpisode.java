package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.DeviceModel.CHUNK_BLOCKS;
import static io.ashlar.chunkstore.ModelledDevice.COMPRESSED_POOL;
import static io.ashlar.chunkstore.ModelledDevice.PLAIN_POOL;
import static io.ashlar.chunkstore.ModelledDevice.TICK_NANOS;

import io.ashlar.chunkstore.DeviceModel.Place;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * The life of one device, from its format through random steps. Each episode draws its own weights
 * for the steps, so that some leave out faults that would hide others. Each start draws what the
 * kernel refuses. It checks that:
 *
 * <ul>
 *   <li>reads and logs have the newest acknowledged writes, and a power cut loses only the newest
 *       cached writes;
 *   <li>the device fails, refuses to open or reports corrupt blocks only if a file was damaged;
 *   <li>unless another file fills the disk, deletions are accepted, and a device that is half empty
 *       becomes writable by itself.
 * </ul>
 */
final class ModelEpisode {
    static final int DISK_MIB = 128;

    private static final int STEPS = 24;
    private static final int CHUNKS = 128;
    private static final List<PgId> GROUPS =
            List.of(
                    new PgId(PLAIN_POOL, 0),
                    new PgId(PLAIN_POOL, 1),
                    new PgId(COMPRESSED_POOL, 0),
                    new PgId(COMPRESSED_POOL, 1));

    private enum Step {
        SMALL_WRITES,
        LARGE_WRITES,
        CONCURRENT_WRITES,
        UPGRADE,
        TRIMS,
        FRAGMENT,
        DROP,
        FILL_DISK,
        FREE_DISK,
        RESTART,
        KILL,
        POWER_CUT
    }

    private final SmallDisk disk;
    private final long seed;
    private final Map<String, Integer> counts;
    private final List<String> trace = new ArrayList<>();
    private ModelledDevice device;
    private RandomSource random;
    private boolean isFilled;
    private boolean damages;

    /** Of each group, so many chunks are written. */
    private int chunks;

    ModelEpisode(SmallDisk disk, long seed, Map<String, Integer> counts) {
        this.disk = disk;
        this.seed = seed;
        this.counts = counts;
    }

    List<String> trace() {
        return trace;
    }

    void run() throws IOException {
        RandomSource steps = RandomSource.seeded(seed);
        List<Step> choices = new ArrayList<>(List.of(Step.SMALL_WRITES, Step.LARGE_WRITES));
        for (Step step : Step.values()) {
            for (int weight = steps.nextInt(3); weight > 0; weight--) {
                choices.add(step);
            }
        }
        damages = steps.nextInt(3) > 0;
        // Damage tends to end an episode, so most of those with damage are small and quick.
        chunks = damages && steps.nextInt(8) > 0 ? 4 : CHUNKS;
        choices.addAll(
                damages
                        ? List.of(Step.KILL, Step.KILL, Step.POWER_CUT)
                        : List.of(Step.DROP, Step.DROP));
        random = steps;
        device = new ModelledDevice(disk.device(), anyKernel());
        if (steps.nextInt(2) == 0) {
            take(Step.UPGRADE);
        }
        try {
            for (int i = 0; i < STEPS; i++) {
                // Its own source, so that a refusal, which depends on timing, shifts no later step.
                random = RandomSource.seeded(steps.nextLong());
                take(choices.get(steps.nextInt(choices.size())));
            }
            take(Step.FREE_DISK);
            device.verifyAll();
        } catch (DeviceException | ModelledDevice.DeviceFailed e) {
            if (!device.isDamaged()) {
                throw e;
            }
            count("damage that ended the device");
        } finally {
            device.close();
        }
    }

    private void take(Step step) throws IOException {
        trace.add(step.name());
        count(step.name());
        switch (step) {
            case SMALL_WRITES -> smallWrites(1 + random.nextInt(800));
            case LARGE_WRITES -> largeWrites(anyGroup(), 1 + random.nextInt(chunks), isCached());
            case CONCURRENT_WRITES -> concurrentWrites();
            case UPGRADE -> device.allowUpgrade();
            case TRIMS -> trims();
            case FRAGMENT -> fragment();
            case DROP -> drop();
            case FILL_DISK -> {
                disk.fill();
                isFilled = true;
            }
            case FREE_DISK -> {
                disk.removeFiller();
                isFilled = false;
            }
            case RESTART -> restart();
            case KILL -> kill();
            case POWER_CUT -> powerCut();
        }
        if (isFilled && random.nextInt(2) == 0) {
            disk.fill(); // takes what the device has released
        }
        if (!isFilled) {
            device.await("a half empty device is writable", this::isWritableOrHalfFull);
        }
    }

    private boolean isWritableOrHalfFull() {
        Space space = device.space();
        return space.writable() || space.usedBytes() > space.sizeBytes() / 2;
    }

    private void smallWrites(int count) {
        int cachedOfFour = random.nextInt(5);
        for (int i = 0; i < count; i++) {
            Place place = anyPlace();
            if (!write(
                    anyWrite(place.pg(), anyRange(place, 4)), random.nextInt(4) < cachedOfFour)) {
                return;
            }
            if (i % 128 == 0) {
                device.verify(place);
            }
        }
    }

    /** Some rounds are large enough that their commits overlap. */
    private void concurrentWrites() {
        for (int round = random.nextInt(20); round >= 0; round--) {
            int blocksMax = random.nextInt(4) == 0 ? 32 : 2;
            List<StoreOp> ops = new ArrayList<>();
            for (int i = random.nextInt(64); i >= 0; i--) {
                Place place = anyPlace();
                ops.add(anyWrite(place.pg(), anyRange(place, blocksMax)));
            }
            counts.merge("accepted concurrent writes", device.writeTogether(ops), Integer::sum);
        }
    }

    private void largeWrites(PgId pg, int count, boolean isCached) {
        int first = random.nextInt(chunks);
        for (int i = 0; i < count; i++) {
            Place place = new Place(pg, TestDevice.chunk((first + i) % chunks));
            if (!write(anyWrite(pg, place.range()), isCached)) {
                return;
            }
        }
    }

    private StoreOp anyWrite(PgId pg, BlockRange range) {
        Blocks blocks = device.blocks(range.count(), random.nextInt(8) > 0);
        // Primaries stop sending log entries to a full device; copies are just refused.
        return random.nextInt(4) > 0 && (range.count() < CHUNK_BLOCKS || device.space().writable())
                ? device.append(pg, range, blocks)
                : new StoreOp.Copy(pg, range, blocks);
    }

    private boolean write(StoreOp op, boolean isCached) {
        boolean isAccepted = device.write(op, isCached);
        count(isAccepted ? "accepted writes" : "refused writes");
        return isAccepted;
    }

    private void trims() {
        for (int i = random.nextInt(300); i >= 0; i--) {
            Place place = anyPlace();
            delete(device.trim(place.pg(), anyRange(place, CHUNK_BLOCKS)), isCached());
        }
    }

    /** Frees most pages but no whole region, then writes elsewhere. */
    private void fragment() {
        largeWrites(anyGroup(), chunks, true);
        for (PgId pg : GROUPS) {
            for (int chunk = 0; chunk < chunks; chunk++) {
                BlockRange most = new BlockRange(TestDevice.chunk(chunk), 16, CHUNK_BLOCKS - 16);
                if (device.model().checksums().containsKey(new Place(pg, most.chunk()))) {
                    delete(device.trim(pg, most), true);
                }
            }
        }
        pause();
        largeWrites(anyGroup(), chunks, isCached());
    }

    /**
     * Drops a group, often with cached writes of it and of others outstanding, and a crash after.
     */
    private void drop() throws IOException {
        // Mostly of the plain pool and larger than a region, so that holes are punched.
        PgId pg = random.nextInt(2) == 0 ? anyGroup() : GROUPS.getFirst();
        if (random.nextInt(4) > 0) {
            largeWrites(pg, Math.min(chunks, 16 + random.nextInt(32)), false);
            largeWrites(pg, Math.min(chunks, 4 + random.nextInt(11)), true);
            largeWrites(anyGroup(), random.nextInt(3), true);
        }
        delete(new StoreOp.DropGroup(pg), false);
        if (random.nextInt(4) > 0) {
            pause();
            take(Step.KILL);
        }
    }

    private void delete(StoreOp op, boolean isCached) {
        if (isFilled) {
            write(op, isCached); // the journal may be full, and the index cannot be flushed
        } else {
            device.await("a deletion is accepted", () -> write(op, isCached));
        }
    }

    /** Gives the background threads a chance to run; no check depends on it. */
    private void pause() {
        LockSupport.parkNanos((4 + random.nextInt(8)) * TICK_NANOS);
    }

    private void restart() throws IOException {
        device.close();
        maybeDamage(Set.of());
        device.open(anyKernel());
        device.verifyAll();
        device.adoptSurvivingState(); // all is synced now
    }

    private void kill() throws IOException {
        disk.kill();
        device.close();
        disk.remount();
        boolean wasDamaged = maybeDamage(Set.of());
        device.open(anyKernel());
        if (!wasDamaged) { // a damaged cached write looks like one that a power cut has torn
            device.verifyAll();
        }
        device.adoptSurvivingState();
        if (wasDamaged) {
            device.verifyAll();
        }
    }

    private void powerCut() throws IOException {
        Place place = anyPlace();
        device.beginWrite(anyWrite(place.pg(), anyRange(place, CHUNK_BLOCKS)));
        LockSupport.parkNanos(random.nextInt(2_000_000));
        disk.cutPower();
        device.close();
        disk.remount();
        // After a power cut, damage to the last synced commit looks like a torn write.
        maybeDamage(Set.of(FileDamage.JOURNAL, FileDamage.PAYLOAD));
        device.open(anyKernel());
        device.adoptSurvivingState();
        device.verifyAll();
    }

    private boolean maybeDamage(Set<FileDamage> excluded) throws IOException {
        if (!damages || random.nextInt(3) == 0) {
            return false;
        }
        // The files that say where recovery starts get half of all damage.
        FileDamage[] kinds =
                random.nextInt(2) == 0
                        ? new FileDamage[] {FileDamage.SUPERBLOCK, FileDamage.MANIFEST_TAIL}
                        : FileDamage.values();
        FileDamage damage = kinds[random.nextInt(kinds.length)];
        if (excluded.contains(damage)) {
            return false;
        }
        trace.add(damage + " (" + damage.apply(disk.device(), random) + ")");
        count("damage to " + damage);
        device.onDamaged();
        return true;
    }

    private Kernel anyKernel() {
        Kernel kernel =
                random.nextInt(2) == 0
                        ? Kernel.ALLOWS_ALL
                        : Kernel.values()[random.nextInt(Kernel.values().length)];
        trace.add(kernel.name());
        count("kernel that " + kernel);
        return kernel;
    }

    private boolean isCached() {
        return random.nextInt(2) == 0;
    }

    private PgId anyGroup() {
        return GROUPS.get(random.nextInt(GROUPS.size()));
    }

    private Place anyPlace() {
        return new Place(anyGroup(), TestDevice.chunk(random.nextInt(Math.min(chunks, 16))));
    }

    private BlockRange anyRange(Place place, int blocksMax) {
        int count = 1 + random.nextInt(blocksMax);
        return new BlockRange(place.chunk(), random.nextInt(CHUNK_BLOCKS - count + 1), count);
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }
}
