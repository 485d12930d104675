package io.ashlar.control.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas.Extent;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.volume.IoRequest;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WindowWritesTest {
    private static final int BLOCK = Sizes.BLOCK_BYTES;
    private static final int BLOCKS = 256;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCopyEqualsTheSourceAndNoWriteHasOnlyZeros(boolean hasBase) {
        for (int seed = 0; seed < 300; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] copy = new byte[BLOCKS * BLOCK];
            Arrays.fill(copy, (byte) (hasBase ? 9 : 0));
            byte[] source = copy.clone();
            List<Extent> extents = new ArrayList<>();
            ByteArrayOutputStream data = new ByteArrayOutputStream();
            for (int at = 0; at < source.length; at += BLOCK * random.nextInt(3)) {
                int bytes = Math.min(BLOCK * random.nextInt(1, 80), source.length - at);
                boolean isData = random.nextInt(4) > 0;
                Arrays.fill(source, at, at + bytes, (byte) 0);
                if (isData) {
                    for (int marks = random.nextInt(6); marks > 0; marks--) {
                        source[at + random.nextInt(bytes)] = (byte) marks;
                    }
                    data.write(source, at, bytes);
                }
                extents.add(new Extent(at, bytes, isData ? "data" : "zero"));
                at += bytes;
            }

            apply(
                    WindowWrites.of(
                            new VolumeId(1), hasBase, new Window(extents), data.toByteArray()),
                    copy);

            assertThat(Arrays.mismatch(copy, source)).as("seed %s", seed).isEqualTo(-1);
        }
    }

    private static void apply(List<IoRequest> requests, byte[] copy) {
        for (IoRequest request : requests) {
            if (request instanceof IoRequest.Write write) {
                assertThat(write.data().isZero()).isFalse();
                write.data().copyTo(0, copy, (int) write.offset(), write.data().length());
            } else {
                IoRequest.Zero zero = (IoRequest.Zero) request;
                Arrays.fill(
                        copy, (int) zero.offset(), (int) (zero.offset() + zero.length()), (byte) 0);
            }
        }
    }
}
