package io.ashlar.chunkstore.rocks.db;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * LZ4 block compression, using the functions in RocksDB's native library. {@link NativeLibrary}
 * loads it and checks for them first.
 */
@SuppressWarnings("restricted") // calls into a library that is loaded anyway
final class Lz4 {
    private static final String COMPRESS_NAME = "LZ4_compress_default";
    private static final String DECOMPRESS_NAME = "LZ4_decompress_safe";

    private Lz4() {}

    /** Initialized on first use, since most nodes never need them. */
    private static final class Functions {
        static final MethodHandle COMPRESS = function(COMPRESS_NAME);
        static final MethodHandle DECOMPRESS = function(DECOMPRESS_NAME);
    }

    /** Whether the libraries export both functions. */
    static boolean isIn(SymbolLookup libraries) {
        return libraries.find(COMPRESS_NAME).isPresent()
                && libraries.find(DECOMPRESS_NAME).isPresent();
    }

    /**
     * Both have the signature {@code int f(const char *from, char *to, int fromBytes, int
     * toBytesMax)}.
     */
    private static MethodHandle function(String name) {
        return Linker.nativeLinker()
                .downcallHandle(
                        SymbolLookup.loaderLookup().findOrThrow(name),
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.ADDRESS,
                                ValueLayout.ADDRESS,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT),
                        // Passes heap arrays directly. A call takes microseconds, so it does not
                        // delay the GC.
                        Linker.Option.critical(true));
    }

    /** Returns the compressed size, or 0 if it does not fit. */
    static int compress(MemorySegment from, MemorySegment to) {
        return call(Functions.COMPRESS, from, to);
    }

    /**
     * Returns the decompressed size, or a negative value if the input is malformed or does not fit.
     * Never accesses memory outside the two segments.
     */
    static int decompress(MemorySegment from, MemorySegment to) {
        return call(Functions.DECOMPRESS, from, to);
    }

    private static int call(MethodHandle function, MemorySegment from, MemorySegment to) {
        try {
            return (int) function.invokeExact(from, to, (int) from.byteSize(), (int) to.byteSize());
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }
}
