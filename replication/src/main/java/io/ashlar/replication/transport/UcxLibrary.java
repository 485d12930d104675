package io.ashlar.replication.transport;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.Map;
import org.openucx.jucx.NativeLibs;
import org.openucx.jucx.UcxException;

/** Loads the system's UCX, and calls the two functions of it that wait for events. */
@SuppressWarnings("restricted") // native calls are what this class is for
final class UcxLibrary {
    private static final String FILE = "libucp.so.0";

    /** UCX reads these while it loads, and takes them from the environment only. */
    private static final Map<String, String> ENVIRONMENT =
            Map.ofEntries(
                    // The JVM needs SIGSEGV, SIGBUS, SIGILL and SIGFPE, and stops on SIGHUP.
                    Map.entry("UCX_ERROR_SIGNALS", ""),
                    Map.entry("UCX_HANDLE_ERRORS", "none"),
                    Map.entry("UCX_DEBUG_SIGNO", "0"),
                    // No patching of mmap and malloc: pools are registered once, without a cache.
                    Map.entry("UCX_MEM_EVENTS", "n"),
                    Map.entry("UCX_MEMTYPE_CACHE", "n"),
                    Map.entry("UCX_RCACHE_ENABLE", "n"),
                    Map.entry("UCX_VFS_ENABLE", "n"),
                    Map.entry("UCX_WARN_UNUSED_ENV_VARS", "n"),
                    // A segment fits one buffer, and a window fits the queue: UCX can only poll
                    // for free space in it.
                    Map.entry(
                            "UCX_SYSV_SEG_SIZE", Integer.toString(UcxLink.SEGMENT_BYTES_MAX + 256)),
                    Map.entry("UCX_SYSV_FIFO_SIZE", "64"),
                    Map.entry("UCX_SYSV_FIFO_RELEASE_FACTOR", "0.25"),
                    Map.entry("UCX_SYSV_RX_BUFS_GROW", "72"),
                    Map.entry("UCX_SYSV_HUGETLB_MODE", "n"),
                    Map.entry("UCX_SYSV_ERROR_HANDLING", "y"));

    private static boolean isLoaded;

    /** Initialized by its first use, after {@link #load}. */
    private static final class Functions {
        private static final SymbolLookup UCP = open(FILE);
        static final MethodHandle ARM =
                function(UCP, "ucp_worker_arm", FunctionDescriptor.of(JAVA_INT, JAVA_LONG));
        static final MethodHandle GET_EFD =
                function(
                        UCP,
                        "ucp_worker_get_efd",
                        FunctionDescriptor.of(JAVA_INT, JAVA_LONG, ADDRESS));
    }

    private UcxLibrary() {}

    /**
     * Loads UCX once. It changes the process's environment, so call it before threads start that
     * run native code.
     *
     * @param usesRdma false keeps UCX from loading its RDMA drivers
     * @throws Ucx.Unavailable if it is not installed
     */
    static synchronized void load(boolean usesRdma) {
        if (isLoaded) {
            return;
        }
        ENVIRONMENT.forEach(UcxLibrary::setEnvironment);
        setEnvironment("UCX_MODULES", usesRdma ? "ib,mlx5" : "none");
        // UCX 1.13 warns at every start that jucx was built for 1.15; none of the newer API is
        // used.
        setEnvironment("UCX_LOG_LEVEL", System.getenv().getOrDefault("UCX_LOG_LEVEL", "error"));
        setEnvironment("UCX_LOG_FILE", System.getenv().getOrDefault("UCX_LOG_FILE", "stderr"));
        open(FILE);
        try {
            NativeLibs.load();
        } catch (LinkageError e) {
            throw new Ucx.Unavailable(
                    "UCX's Java binding does not load ("
                            + e.getMessage()
                            + "); it needs libucx0 1.13 or later, and a temporary directory that"
                            + " allows execution");
        }
        isLoaded = true;
    }

    static SymbolLookup open(String file) {
        try {
            return SymbolLookup.libraryLookup(file, Arena.global());
        } catch (IllegalArgumentException _) {
            throw new Ucx.Unavailable(
                    "UCX is not installed ("
                            + file
                            + " does not load); install the package libucx0");
        }
    }

    private static MethodHandle function(
            SymbolLookup library, String name, FunctionDescriptor type) {
        return Linker.nativeLinker().downcallHandle(library.findOrThrow(name), type);
    }

    private static void setEnvironment(String name, String value) {
        MethodHandle setenv =
                function(
                        Linker.nativeLinker().defaultLookup(),
                        "setenv",
                        FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));
        int status;
        try (Arena arena = Arena.ofConfined()) {
            status =
                    (int)
                            setenv.invokeExact(
                                    arena.allocateFrom(name), arena.allocateFrom(value), 1);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
        if (status != 0) {
            throw new Ucx.Unavailable(name + " cannot be set; free some memory");
        }
    }

    /** The descriptor that becomes readable when an armed worker has an event. */
    static int eventDescriptor(long worker) {
        int status;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment descriptor = arena.allocate(JAVA_INT);
            status = (int) Functions.GET_EFD.invokeExact(worker, descriptor);
            if ((byte) status == 0) {
                return descriptor.get(JAVA_INT, 0);
            }
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
        throw new UcxException("no event descriptor: status " + (byte) status);
    }

    /** Returns a {@code ucs_status_t}, which is one byte. */
    static int arm(long worker) {
        try {
            return (byte) (int) Functions.ARM.invokeExact(worker);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Wraps memory that is valid only during a UCX callback. */
    static ByteBuffer view(long address, long bytes) {
        return MemorySegment.ofAddress(address).reinterpret(bytes).asByteBuffer();
    }
}
