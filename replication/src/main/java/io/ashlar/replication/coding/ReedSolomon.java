package io.ashlar.replication.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.Check;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.data.Payload;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A systematic code with the Cauchy matrix of ISA-L's {@code gf_gen_cauchy1_matrix}. Fragments are
 * numbered from 0, data before parity. Thread-safe.
 */
public final class ReedSolomon {
    private static final Logger LOG = LoggerFactory.getLogger(ReedSolomon.class);
    private static final Multiplier FASTEST = fastest();

    private final ErasureCode code;
    private final Multiplier multiplier;

    public ReedSolomon(ErasureCode code) {
        this(code, FASTEST);
    }

    ReedSolomon(ErasureCode code, Multiplier multiplier) {
        this.code = code;
        this.multiplier = multiplier;
    }

    private static Multiplier fastest() {
        Optional<Multiplier> library = IsalMultiplier.load();
        LOG.info(
                library.isPresent()
                        ? "erasure coding uses ISA-L"
                        : "erasure coding uses Java; it needs less CPU with the package libisal2");
        return library.orElse(GaloisField::multiplyAdd);
    }

    /**
     * Computes any fragment, or the same blocks of it, from others.
     *
     * @param known at least as many fragments as the code has for data, of equal length
     */
    public Blocks compute(int wanted, SortedMap<Integer, Blocks> known) {
        List<Integer> sources = known.keySet().stream().limit(code.data()).toList();
        Check.argument(sources.size() == code.data(), "%s fragments of %s", sources.size(), code);
        int[][] toData = GaloisField.invert(sources.stream().map(this::row).toArray(int[][]::new));
        int[] row = row(wanted);
        byte[] sum = new byte[known.firstEntry().getValue().data().length()];
        for (int i = 0; i < sources.size(); i++) {
            int factor = 0;
            for (int j = 0; j < row.length; j++) {
                factor ^= GaloisField.multiply(row[j], toData[j][i]);
            }
            multiplier.multiplyAdd(
                    factor, Objects.requireNonNull(known.get(sources.get(i))).data(), sum);
        }
        return Blocks.checksummed(Payload.of(sum));
    }

    /**
     * Returns all fragments of a stripe. It verifies the parity by decoding as many data fragments
     * as that can replace, and comparing them with the checksums that came with the data.
     */
    public List<Blocks> encode(List<Blocks> data) {
        TreeMap<Integer, Blocks> all = new TreeMap<>();
        data.forEach(fragment -> all.put(all.size(), fragment));
        for (int index = code.data(); index < code.width(); index++) {
            all.put(index, compute(index, all));
        }
        for (int index = 0; index < code.data(); index++) {
            Blocks decoded =
                    index < code.parity()
                            ? compute(index, all.tailMap(code.parity()))
                            : Blocks.checksummed(data.get(index).data());
            Check.invariant(
                    Arrays.equals(decoded.checksums(), data.get(index).checksums()),
                    "fragment %s of a new %s stripe does not decode",
                    index,
                    code);
        }
        return List.copyOf(all.values());
    }

    /** A fragment's coefficients for the data fragments. */
    private int[] row(int fragment) {
        return IntStream.range(0, code.data())
                .map(column ->
                        fragment >= code.data()
                                ? GaloisField.inverse(fragment ^ column)
                                : fragment == column ? 1 : 0)
                .toArray();
    }
}
