package io.ashlar.simulation.control;

import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.volume.IoRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The writes of one host to two volumes. It sends each after the one before was acknowledged, so
 * the volumes' contents at one point in time are those after some number of writes.
 */
final class WriteHistory {
    static final List<String> VOLUMES = List.of("volume0", "volume1");
    static final int VOLUME_BYTES = 3 * 64 * 1024;
    private static final int BLOCKS = VOLUME_BYTES / Sizes.BLOCK_BYTES;

    /** A write of one block, whose contents are its number; or a trim, which has the number 0. */
    record Write(int volume, int block, int number) {
        IoRequest request(VolumeId id) {
            long offset = (long) block * Sizes.BLOCK_BYTES;
            return number == 0
                    ? new IoRequest.Zero(id, offset, Sizes.BLOCK_BYTES, true)
                    : new IoRequest.Write(id, offset, Payload.of(contentsOf(number)), false);
        }
    }

    private final SimRandom random;
    private final List<Write> writes = new ArrayList<>();
    private int acknowledged;

    WriteHistory(SimRandom random) {
        this.random = random;
    }

    Write next() {
        writes.add(
                new Write(
                        random.nextInt(VOLUMES.size()),
                        random.nextInt(BLOCKS),
                        random.chance(0.1) ? 0 : writes.size() + 1));
        return writes.getLast();
    }

    void onAcknowledged() {
        acknowledged = writes.size();
    }

    int acknowledged() {
        return acknowledged;
    }

    /** The blocks of these volumes that differ from their contents after that many writes. */
    private List<String> differences(Map<String, byte[]> contents, int count) {
        List<String> found = new ArrayList<>();
        contents.forEach((volume, bytes) -> {
            int[] expected = new int[BLOCKS];
            writes.stream()
                    .limit(count)
                    .filter(write -> write.volume == VOLUMES.indexOf(volume))
                    .forEach(write -> expected[write.block] = write.number);
            for (int block = 0; block < BLOCKS; block++) {
                byte[] actual =
                        Arrays.copyOfRange(
                                bytes, block * Sizes.BLOCK_BYTES, (block + 1) * Sizes.BLOCK_BYTES);
                if (!Arrays.equals(actual, contentsOf(expected[block]))) {
                    found.add(
                            "block %s of %s has write %s, not %s"
                                    .formatted(
                                            block,
                                            volume,
                                            ByteBuffer.wrap(actual).getInt(),
                                            expected[block]));
                }
            }
        });
        return found;
    }

    private static byte[] contentsOf(int number) {
        ByteBuffer bytes = ByteBuffer.allocate(Sizes.BLOCK_BYTES);
        while (bytes.hasRemaining()) {
            bytes.putInt(number);
        }
        return bytes.array();
    }

    /**
     * Throws unless the volumes are as they were when {@code count} writes were acknowledged. The
     * next one may have been in flight.
     *
     * @param contents by the volume's name
     */
    void check(String invariant, String what, Map<String, byte[]> contents, int count) {
        if (!contents.keySet().containsAll(VOLUMES)) {
            throw new Violation(invariant, what + " has only " + contents.keySet());
        }
        List<String> differences = differences(contents, count);
        if (!differences.isEmpty() && !differences(contents, count + 1).isEmpty()) {
            throw new Violation(
                    invariant, what + " was taken after write " + count + ", but " + differences);
        }
    }
}
