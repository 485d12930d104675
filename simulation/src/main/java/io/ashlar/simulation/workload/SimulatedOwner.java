package io.ashlar.simulation.workload;

import io.ashlar.common.BlockRange;
import io.ashlar.common.Check;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.queue.FanOut;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.simulation.check.Operation;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simplified volume owner that drives the placement groups directly: it installs its access epoch
 * in every group, then runs a few clients that read and write. Overlapping writes are serialized,
 * as real owners do (docs/dev/protocol.md, "One write per block").
 */
public final class SimulatedOwner {
    /**
     * The clients' workload.
     *
     * @param regions the regions that are written and read
     * @param clients maximum requests in flight per volume
     * @param thinkNanosMin shortest think time
     * @param thinkNanosMax longest think time
     * @param writeShare fraction of requests that write
     * @param patienceNanos a host aborts or fails over after one to four times this timeout
     * @param overlapShare how often a host issues a request that overlaps one of its own
     * @param compareShare fraction of one-sector writes that are COMPARE AND WRITE
     * @param orShare fraction of writes that are ORWRITE
     */
    public record Settings(
            List<Region> regions,
            int clients,
            long thinkNanosMin,
            long thinkNanosMax,
            double writeShare,
            long patienceNanos,
            double overlapShare,
            double compareShare,
            double orShare) {
        /** One region, or two adjacent ones. */
        List<Region> someRegions(List<Region> from, SimRandom random) {
            int index = random.nextInt(from.size());
            Region one = from.get(index);
            if (index + 1 < from.size() && random.chance(0.4)) {
                Region next = from.get(index + 1);
                if (one.isFollowedBy(next)) {
                    return List.of(one, next);
                }
            }
            return List.of(one);
        }
    }

    private static final long FENCE_RETRY_NANOS = 100 * SimWorld.MILLI;

    private final SimProcess process;
    private final SimShard shard;
    private final BlockGroups groups;
    private final MetadataClient metadata;
    private final Ledger ledger;
    private final Settings settings;
    private final SimRandom random;
    private final Consumer<List<Operation>> onFlushed;
    private final Map<VolumeId, Tenure> tenures = new TreeMap<>();
    private boolean working = true;

    /**
     * @param onFlushed gets the writes that a flush covered, when it completes
     */
    public SimulatedOwner(
            SimProcess process,
            MetadataClient metadata,
            BlockGroups groups,
            Ledger ledger,
            Settings settings,
            Consumer<List<Operation>> onFlushed) {
        this.onFlushed = onFlushed;
        this.process = process;
        this.shard = process.shard("owner");
        this.groups = groups;
        this.metadata = metadata;
        this.ledger = ledger;
        this.settings = settings;
        this.random = process.random().split();
        metadata.watch(shard, this::onState);
    }

    /** Stops the clients from issuing new requests, or resumes them. */
    public void setWorking(boolean working) {
        this.working = working;
    }

    public int inFlight() {
        return tenures.values().stream().mapToInt(tenure -> tenure.inFlight).sum();
    }

    /** Whether it owns the volume and every group has its epoch. */
    public boolean isReady(VolumeId volume) {
        Tenure tenure = tenures.get(volume);
        return tenure != null && tenure.ready;
    }

    /** Reads every region of a volume once. */
    public void readEverything(VolumeId volume, Runnable done) {
        shard.execute(() -> {
            Tenure tenure = tenures.get(volume);
            if (tenure == null) {
                throw new IllegalStateException(process + " does not own " + volume);
            }
            List<Region> all =
                    settings.regions.stream().filter(r -> r.volume().equals(volume)).toList();
            FanOut.forAll(all, (region, one) -> tenure.read(List.of(region), one), done);
        });
    }

    private void onState(ControlState state) {
        for (VolumeRecord record : state.volumes().values()) {
            Tenure present = tenures.get(record.id());
            boolean mine = record.owner().equals(process.id());
            if (present != null && (!mine || record.accessEpoch() != present.accessEpoch)) {
                present.end();
                tenures.remove(record.id());
                present = null;
            }
            if (present != null) {
                present.bytes = record.bytes();
                present.pool = state.pools().getOrDefault(record.pool(), present.pool);
            }
            Pool pool = state.pools().get(record.pool());
            if (mine && present == null && pool != null) {
                Tenure tenure = new Tenure(record, pool);
                tenures.put(record.id(), tenure);
                tenure.begin();
            }
        }
    }

    /** One access epoch of one volume at this process. */
    private final class Tenure {
        final VolumeRecord record;

        /** The size in this process's view. */
        long bytes;

        Pool pool;
        final long accessEpoch;
        final List<Region> regions = new ArrayList<>();
        final List<Region> writing = new ArrayList<>();

        /** The value of each region, where it is known. */
        final Map<String, Long> known = new TreeMap<>();

        final List<Shard.Cancellable> submitted = new ArrayList<>();
        int fencesLeft;
        int inFlight;
        boolean ready;
        boolean ended;

        Tenure(VolumeRecord record, Pool pool) {
            this.record = record;
            this.bytes = record.bytes();
            this.pool = pool;
            this.accessEpoch = record.accessEpoch();
            for (Region region : settings.regions) {
                if (region.volume().equals(record.id())) {
                    regions.add(region);
                }
            }
        }

        void begin() {
            trace("begins, fences %d groups", pool.pgCount());
            fencesLeft = pool.pgCount();
            for (int i = 0; i < pool.pgCount(); i++) {
                fence(new PgId(pool.id(), i));
            }
        }

        void trace(String format, @Nullable Object... arguments) {
            if (process.world().isTracing()) {
                process.world()
                        .trace(
                                "owner %s of %s at %d: %s",
                                process,
                                record.id(),
                                accessEpoch,
                                String.format(Locale.ROOT, format, arguments));
            }
        }

        void end() {
            trace("ends");
            ended = true;
            ready = false;
            submitted.forEach(Shard.Cancellable::cancel);
            submitted.clear();
            inFlight = 0;
        }

        void submit(PgRequest request, Consumer<PgReply> done) {
            Shard.Cancellable[] handle = new Shard.Cancellable[1];
            handle[0] =
                    groups.submit(
                            request,
                            shard,
                            reply -> {
                                Check.invariant(shard.isCurrent(), "a reply came on another shard");
                                submitted.remove(handle[0]);
                                if (!ended) {
                                    done.accept(reply);
                                }
                            });
            submitted.add(handle[0]);
        }

        void fence(PgId pg) {
            submit(
                    new PgRequest.Fence(pg, record.id(), accessEpoch),
                    reply -> {
                        switch (reply) {
                            case PgReply.Installed _ -> {
                                ledger.installed(record.id(), pg, accessEpoch);
                                trace("%s is fenced", pg);
                                if (--fencesLeft == 0) {
                                    ready = true;
                                    for (int i = 0; i < settings.clients; i++) {
                                        think();
                                    }
                                }
                            }
                            case PgReply.Fenced fenced -> trace("is deposed by %s", fenced);
                            default ->
                                    shard.schedule(
                                            FENCE_RETRY_NANOS,
                                            () -> {
                                                if (!ended) {
                                                    fence(pg);
                                                }
                                            });
                        }
                    });
        }

        void think() {
            shard.schedule(
                    random.skewed(settings.thinkNanosMin, settings.thinkNanosMax), this::work);
        }

        void work() {
            if (ended || regions.isEmpty()) { // only simulated hosts use this volume
                return;
            }
            if (!working) {
                think();
                return;
            }
            List<Region> parts = settings.someRegions(regions, random);
            Region last = parts.getLast();
            if (last.chunk() * record.chunkBytes() + last.end() > bytes) {
                think();
                return;
            }
            if (record.traits().durability() == Durability.REPLICATED && random.chance(0.05)) {
                flush(record.placementGroup(parts.getFirst().chunk(), pool));
                return;
            }
            if (!random.chance(settings.writeShare)) {
                read(parts, this::think);
                return;
            }
            for (Region part : parts) {
                if (writing.contains(part)) {
                    think();
                    return;
                }
            }
            if (settings.orShare > 0 && random.chance(settings.orShare)) {
                setBits(parts.getFirst());
            } else if (parts.getFirst().trimmable() && random.chance(0.4)) {
                trim(parts.getFirst());
            } else {
                write(parts);
            }
        }

        /** Makes one group fsync, so that the writes acknowledged so far become durable. */
        private void flush(PgId pg) {
            List<Operation> acknowledged = new ArrayList<>();
            for (Region region : regions) {
                Operation last = ledger.lastDone().get(region.register());
                if (last != null && record.placementGroup(region.chunk(), pool).equals(pg)) {
                    acknowledged.add(last);
                }
            }
            int groupCount = pool.pgCount();
            inFlight++;
            trace("flushes %s", pg);
            submit(
                    new PgRequest.Force(pg, record.id(), accessEpoch),
                    reply -> {
                        inFlight--;
                        trace("flush of %s -> %s", pg, reply);
                        Pool newest = metadata.state().pools().get(pg.pool());
                        if (reply instanceof PgReply.Done
                                && newest != null
                                && newest.pgCount() == groupCount) {
                            ledger.flushed(acknowledged);
                            onFlushed.accept(acknowledged);
                        }
                        think();
                    });
        }

        private void write(List<Region> parts) {
            long value = ledger.newValue();
            Payload data = Region.contents(parts, value);
            Region first = parts.getFirst();
            PgId pg = record.placementGroup(first.chunk(), pool);
            Ledger.Request request = ledger.begin(pg, accessEpoch, parts, true, value, note());
            parts.forEach(part -> known.remove(part.register()));
            writing.addAll(parts);
            inFlight++;
            trace("writes %d to %s in %s", value, parts, pg);
            submit(
                    new PgRequest.Write(
                            pg,
                            accessEpoch,
                            record.chunk(first.chunk()),
                            first.offset(),
                            data,
                            Region.checksums(first.offset(), data)),
                    reply -> written(request, parts, reply));
        }

        /**
         * An ORWRITE that sets the next bit of the known value, so that only one result is correct.
         */
        private void setBits(Region part) {
            Long holds = known.get(part.register());
            long bits = holds == null ? 0 : Region.nextBit(holds);
            if (holds == null || bits == 0 || part.trimmable()) {
                write(List.of(part));
                return;
            }
            Payload data = Region.contents(List.of(part), bits);
            PgId pg = record.placementGroup(part.chunk(), pool);
            Ledger.Request request =
                    ledger.begin(pg, accessEpoch, List.of(part), true, holds | bits, note());
            known.remove(part.register());
            writing.add(part);
            inFlight++;
            trace("sets %d of %d in %s in %s", bits, holds, part, pg);
            submit(
                    new PgRequest.OrWrite(
                            pg,
                            accessEpoch,
                            record.chunk(part.chunk()),
                            part.offset(),
                            data,
                            Region.checksums(part.offset(), data)),
                    reply -> written(request, List.of(part), reply));
        }

        private void trim(Region part) {
            PgId pg = record.placementGroup(part.chunk(), pool);
            Ledger.Request request = ledger.begin(pg, accessEpoch, List.of(part), true, 0, note());
            writing.add(part);
            inFlight++;
            trace("trims %s in %s", part, pg);
            submit(
                    new PgRequest.Trim(
                            pg,
                            accessEpoch,
                            new BlockRange(
                                    record.chunk(part.chunk()),
                                    part.offset() / Sizes.BLOCK_BYTES,
                                    part.length() / Sizes.BLOCK_BYTES)),
                    reply -> written(request, List.of(part), reply));
        }

        private String note() {
            return process + " epoch " + accessEpoch;
        }

        private void written(Ledger.Request request, List<Region> parts, PgReply reply) {
            trace("%s -> %s", request.operations(), reply);
            inFlight--;
            parts.forEach(writing::remove);
            switch (reply) {
                case PgReply.Done _ -> {
                    ledger.writeDone(request, parts);
                    request.operations()
                            .forEach(write -> known.put(write.register(), write.value()));
                }
                case PgReply.OutOfSpace _ -> {
                    if (!process.world().spaceWasShort()) {
                        throw new Violation("space", parts + " refused by disks with room");
                    }
                    ledger.refused(request);
                }
                case PgReply.Busy _, PgReply.Fenced _, PgReply.Unrecovered _ ->
                        ledger.decidedUnknown(request);
                case PgReply.Installed installed ->
                        throw new Violation("reply", parts + ": " + installed);
                case PgReply.Damaged damaged ->
                        throw new Violation("damaged", parts + ": " + damaged.reason());
                case PgReply.Refused refused ->
                        throw new Violation("refused", parts + ": " + refused.reason());
            }
            think();
        }

        void read(List<Region> parts, Runnable then) {
            Region first = parts.getFirst();
            PgId pg = record.placementGroup(first.chunk(), pool);
            int length = parts.getLast().end() - first.offset();
            Ledger.Request request = ledger.begin(pg, accessEpoch, parts, false, 0, note());
            inFlight++;
            trace("reads %s in %s", parts, pg);
            submit(
                    new PgRequest.Read(
                            pg, accessEpoch, record.chunk(first.chunk()), first.offset(), length),
                    reply -> {
                        inFlight--;
                        if (reply instanceof PgReply.Done done) {
                            ledger.readDone(request, values(parts, length, done));
                        } else if (reply instanceof PgReply.Refused refused) {
                            throw new Violation("refused", parts + ": " + refused.reason());
                        } else {
                            ledger.decidedUnknown(request);
                        }
                        trace("%s -> %s", request.operations(), reply);
                        then.run();
                    });
        }

        private List<Long> values(List<Region> parts, int length, PgReply.Done done) {
            Region first = parts.getFirst();
            Payload data = done.data();
            if (data.length() != length
                    || !java.util.Arrays.equals(
                            done.checksums(), Region.checksums(first.offset(), data))) {
                throw new Violation(
                        "checksum", parts + ": data does not match its length or checksums");
            }
            List<Long> values = new ArrayList<>();
            for (Region part : parts) {
                values.add(part.value(data, part.offset() - first.offset()));
            }
            return values;
        }
    }
}
