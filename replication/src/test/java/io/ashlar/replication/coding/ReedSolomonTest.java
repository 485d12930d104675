package io.ashlar.replication.coding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReedSolomonTest {
    static List<ErasureCode> codes() {
        return ErasureCode.OFFERED;
    }

    private static List<Blocks> data(ErasureCode code) {
        var random = new SplittableRandom(code.width());
        List<Blocks> data = new ArrayList<>();
        while (data.size() < code.data()) {
            byte[] bytes = new byte[3 * Sizes.BLOCK_BYTES];
            random.nextBytes(bytes);
            data.add(Blocks.checksummed(Payload.of(bytes)));
        }
        return data;
    }

    @ParameterizedTest
    @MethodSource("codes")
    void everySufficientSubsetGivesEveryFragment(ErasureCode code) {
        var coder = new ReedSolomon(code);
        List<Blocks> all = coder.encode(data(code));
        for (int subset = 0; subset < 1 << code.width(); subset++) {
            TreeMap<Integer, Blocks> known = new TreeMap<>();
            BitSet.valueOf(new long[] {subset}).stream().forEach(i -> known.put(i, all.get(i)));
            for (int wanted = 0; known.size() >= code.data() && wanted < code.width(); wanted++) {
                assertThat(coder.compute(wanted, known).data()).isEqualTo(all.get(wanted).data());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("codes")
    void javaAndIsalComputeTheSameParity(ErasureCode code) {
        Multiplier library =
                IsalMultiplier.load().orElseThrow(() -> new AssertionError("install libisal2"));
        assertThat(new ReedSolomon(code, library).encode(data(code)))
                .extracting(Blocks::data)
                .isEqualTo(
                        new ReedSolomon(code, GaloisField::multiplyAdd)
                                .encode(data(code)).stream().map(Blocks::data).toList());
    }

    /** The coefficients are a stored format: 1 / (row xor column), with the polynomial 0x11D. */
    @Test
    void parityHasTheCauchyCoefficients() {
        var code = new ErasureCode(4, 2);
        List<Blocks> unit = new ArrayList<>();
        for (int column = 0; column < code.data(); column++) {
            byte[] bytes = new byte[Sizes.BLOCK_BYTES];
            bytes[column] = 1;
            unit.add(Blocks.checksummed(Payload.of(bytes)));
        }
        List<Blocks> all = new ReedSolomon(code).encode(unit);
        assertThat(all.get(4).data().array()).startsWith(0x47, 0xA7, 0x7A, 0xBA, 0);
        assertThat(all.get(5).data().array()).startsWith(0xA7, 0x47, 0xBA, 0x7A, 0);
    }

    @Test
    void wrongParityIsNotReturned() {
        var code = new ErasureCode(4, 2);
        Multiplier faulty =
                (factor, source, sum) -> {
                    GaloisField.multiplyAdd(factor, source, sum);
                    sum[5] = 0;
                };
        assertThatThrownBy(() -> new ReedSolomon(code, faulty).encode(data(code)))
                .hasMessageContaining("does not decode");
    }
}
