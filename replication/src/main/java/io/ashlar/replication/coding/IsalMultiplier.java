package io.ashlar.replication.coding;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.ashlar.common.Check;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Multiplies with the SIMD routines of Intel's ISA-L. They work on heap arrays without a copy, and
 * delay a safepoint by about 0.1 ms for a whole fragment.
 */
@SuppressWarnings("restricted")
final class IsalMultiplier implements Multiplier {
    private static final String LIBRARY = "libisal.so.2";
    private static final int TABLE_BYTES = 32;

    private final MethodHandle initializeTable;
    private final MethodHandle multiplyAdd;

    private IsalMultiplier(SymbolLookup library) {
        Linker linker = Linker.nativeLinker();
        Linker.Option onHeap = Linker.Option.critical(true);
        initializeTable =
                linker.downcallHandle(
                        library.findOrThrow("gf_vect_mul_init"),
                        FunctionDescriptor.ofVoid(JAVA_BYTE, ADDRESS),
                        onHeap);
        multiplyAdd =
                linker.downcallHandle(
                        library.findOrThrow("gf_vect_mad"),
                        FunctionDescriptor.ofVoid(
                                JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, ADDRESS),
                        onHeap);
    }

    /** Empty if the library is not installed. */
    static Optional<Multiplier> load() {
        try {
            return Optional.of(
                    new IsalMultiplier(SymbolLookup.libraryLookup(LIBRARY, Arena.global())));
        } catch (IllegalArgumentException | NoSuchElementException _) {
            return Optional.empty();
        }
    }

    @Override
    public void multiplyAdd(int factor, Payload source, byte[] sum) {
        Check.argument(
                source.length() == sum.length && sum.length % Sizes.BLOCK_BYTES == 0,
                "%s bytes added to %s",
                source.length(),
                sum.length);
        MemorySegment table = MemorySegment.ofArray(new byte[TABLE_BYTES]);
        MemorySegment from =
                MemorySegment.ofArray(source.array()).asSlice(source.offset(), sum.length);
        try {
            initializeTable.invokeExact((byte) factor, table);
            multiplyAdd.invokeExact(sum.length, 1, 0, table, from, MemorySegment.ofArray(sum));
        } catch (Throwable e) {
            throw new IllegalStateException("a call of ISA-L failed", e);
        }
    }
}
