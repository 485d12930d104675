package io.ashlar.simulation.workload;

import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.replication.ExternalImages;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * External bases whose contents follow from their URL, behind a source that is slow and often
 * fails.
 */
public record SimImages(SimProcess process) implements ExternalImages {
    private static final String PREFIX = "nbd://image/";
    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int REGIONS = Region.ofChunk(new VolumeId(1), 0).size();

    /** Below the values that the clone workload writes. */
    private static final long FIRST_VALUE = 1L << 31;

    /**
     * @param regions a bit for each region that is not zeros
     */
    static ExternalBase base(int regions, long bytes) {
        return new ExternalBase.OfNbd(PREFIX + regions, bytes);
    }

    /** The value of a region, counted across chunks. */
    static long value(ExternalBase base, int region) {
        int regions = Integer.parseInt(base.source().substring(PREFIX.length()));
        return (regions >> region & 1) == 0 ? 0 : FIRST_VALUE + region;
    }

    @Override
    public void read(Read read, Shard shard, Consumer<Result> done) {
        SimRandom random = process.random();
        long delay =
                random.skewed(
                        SimWorld.MICRO,
                        random.chance(0.1) ? 4 * SimWorld.SECOND : 50 * SimWorld.MILLI);
        Result result;
        if (random.chance(0.15)) {
            result = read.isForHost() || random.chance(0.5) ? new Unavailable() : new Damaged();
        } else {
            result = contents(read);
        }
        shard.schedule(delay, () -> done.accept(result));
    }

    private static Result contents(Read read) {
        byte[] image = new byte[(int) read.base().bytes()];
        for (int index = 0; index < image.length / CHUNK_BYTES * REGIONS; index++) {
            Region region = Region.ofChunk(read.volume(), index / REGIONS).get(index % REGIONS);
            int offset = (int) region.chunk() * CHUNK_BYTES + region.offset();
            region.fill(ByteBuffer.wrap(image, offset, region.length()), value(read.base(), index));
        }
        int from = (int) read.offset();
        int end = from;
        while (end < image.length && image[end] == 0) {
            end++;
        }
        return !read.isForHost() && end >= from + read.length()
                ? new Hole(end)
                : new Data(Payload.of(Arrays.copyOfRange(image, from, from + read.length())));
    }
}
