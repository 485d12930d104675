package io.ashlar.cli.setup;

import io.ashlar.common.data.DataMemory;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Command lines that start the node's classes on this process's Java runtime and class path. */
public final class NodeJvm {
    public static final String WITNESS_HEAP = "256m";

    private static final long LARGE_HEAP_BYTES = 2L << 30;
    private static final Duration TRIM_INTERVAL = Duration.ofMinutes(1);
    private static final Pattern COLLECTOR =
            Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah)GC");
    private static final Pattern CLASS_SHARING =
            Pattern.compile("^-Xshare|^-XX:(AOT|Shared|DumpLoadedClassList|ArchiveClassesAtExit)");

    /**
     * Its pauses do not grow with the live data (ADR 3). It would warn at every start that huge
     * pages for shared memory are off, which is the kernel's default.
     */
    private static final List<String> CONCURRENT_GC = List.of("-XX:+UseZGC", "-Xlog:pagesize=off");

    /**
     * A small heap has little live data, and no headroom for a concurrent collector. An object that
     * survives two collections is long-lived: copying it up to seven times made the pauses of the
     * first minute three times as long.
     */
    private static final List<String> PARALLEL_GC =
            List.of(
                    "-XX:+UseParallelGC",
                    "-XX:InitialTenuringThreshold=1",
                    "-XX:MaxTenuringThreshold=2");

    /** Options that open ports or write files, which a running node may be using. */
    private static final Pattern TOOLING =
            Pattern.compile(
                    "^-(agent|javaagent|Xlog|XX:StartFlightRecording|Dcom\\.sun\\.management)");

    private NodeJvm() {}

    /**
     * Whether a node with this heap runs ZGC, which cannot use an AOT cache of another collector.
     *
     * @param heap such as 768m
     */
    public static boolean isLarge(String heap) {
        return bytes(heap) >= LARGE_HEAP_BYTES;
    }

    /**
     * The command line of a node.
     *
     * @param heap such as 768m
     * @param options further JVM options; they override the usual ones
     */
    public static List<String> node(Path configuration, String heap, List<String> options) {
        return java(
                nodeOptions(heap, options),
                "io.ashlar.node.Main",
                "--config",
                configuration.toString());
    }

    /**
     * The command line that checks whether {@link #node} would start. It takes little memory.
     *
     * @param configuration empty to check only the JVM's options
     */
    static List<String> startCheck(
            Optional<Path> configuration, String heap, List<String> options) {
        List<String> all = nodeOptions(heap, options);
        all.removeIf(TOOLING.asPredicate());
        all.addAll(List.of("-Xms0", "-XX:-AlwaysPreTouch", "-Xlog:pagesize=off"));
        List<String> line = java(all, "io.ashlar.node.startup.StartCheck");
        configuration.ifPresent(file -> line.add(file.toString()));
        return line;
    }

    private static List<String> nodeOptions(String heap, List<String> options) {
        List<String> all = new ArrayList<>();
        // Touching the heap page by page made collections ten times as long for the first minute.
        all.add("-Xms" + heap);
        all.add("-Xmx" + heap);
        all.add("-XX:+AlwaysPreTouch");
        all.add("-XX:+UseTransparentHugePages");
        // The JVM refuses two collectors, so one in the options replaces the default.
        if (options.stream().noneMatch(COLLECTOR.asMatchPredicate())) {
            all.addAll(isLarge(heap) ? CONCURRENT_GC : PARALLEL_GC);
        }
        all.add("-XX:MaxDirectMemorySize=" + (DataMemory.directBytes(bytes(heap)) >> 20) + "m");
        // glibc keeps what RocksDB and the JVM have freed, in up to eight arenas per core.
        all.add("-XX:TrimNativeHeapInterval=" + TRIM_INTERVAL.toMillis());
        // The JVM would unload the compiled code of writes after some collections without one. The
        // option also ends the collections for a filling code cache, which only ZGC does not need.
        if (all.contains("-XX:+UseZGC")) {
            all.add("-XX:NmethodSweepActivity=0");
        }
        all.add("-XX:+ExitOnOutOfMemoryError");
        all.add("-XX:-UsePerfData");
        all.add("-Dio.netty.leakDetection.level=disabled"); // sampling takes 1 % of the CPU
        all.add("--enable-native-access=ALL-UNNAMED");
        all.add("--sun-misc-unsafe-memory-access=allow"); // for the Netty inside Ratis
        all.addAll(options);
        return all;
    }

    /**
     * The options that make a node use a package's AOT cache, which was trained with ZGC. If the
     * cache does not fit, the JVM ignores it silently.
     *
     * @param options the operator's; the JVM refuses a cache beside other options for class sharing
     */
    static List<String> cacheOptions(Path cache, String heap, List<String> options) {
        return isLarge(heap)
                        && Files.isRegularFile(cache)
                        && options.stream().noneMatch(CLASS_SHARING.asPredicate())
                ? List.of("-XX:AOTCache=" + cache, "-Xlog:aot*=off,cds*=off")
                : List.of();
    }

    /** Parses a number with the suffix m or g. */
    static long bytes(String heap) {
        int last = heap.length() - 1;
        long number = Long.parseLong(heap, 0, last, 10);
        return Character.toLowerCase(heap.charAt(last)) == 'g' ? number << 30 : number << 20;
    }

    /** The command line that checks whether a new node could start with this configuration. */
    static List<String> check(Path configuration, boolean isRejoin) {
        List<String> options =
                List.of(
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "--enable-native-access=ALL-UNNAMED");
        List<String> line =
                java(options, "io.ashlar.node.startup.NewNodeCheck", configuration.toString());
        if (isRejoin) {
            line.add("rejoin");
        }
        return line;
    }

    /** The command line that recovers a cluster. */
    static List<String> recovery(Path configuration, List<String> arguments) {
        List<String> options =
                List.of(
                        "-XX:MaxRAMPercentage=50",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow");
        List<String> line =
                java(options, "io.ashlar.node.startup.RecoveryMain", configuration.toString());
        line.addAll(arguments);
        return line;
    }

    private static List<String> java(List<String> options, String... mainAndArguments) {
        List<String> line = new ArrayList<>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.addAll(options);
        line.add("-cp");
        line.add(absoluteClassPath());
        line.addAll(List.of(mainAndArguments));
        return line;
    }

    private static String absoluteClassPath() {
        List<String> absolute = new ArrayList<>();
        for (String element : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            absolute.add(Path.of(element).toAbsolutePath().toString());
        }
        return String.join(File.pathSeparator, absolute);
    }
}
