package io.ashlar.cli.setup;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Command lines that start the node's classes on this process's Java runtime and class path. */
public final class NodeJvm {
    private NodeJvm() {}

    /**
     * The command line of a node.
     *
     * @param heap such as 768m
     * @param options further JVM options; they override the usual ones
     */
    public static List<String> node(Path configuration, String heap, List<String> options) {
        List<String> all = new ArrayList<>();
        // Touching the heap page by page made collections ten times as long for the first minute.
        all.add("-Xms" + heap);
        all.add("-Xmx" + heap);
        all.add("-XX:+AlwaysPreTouch");
        all.add("-XX:+UseTransparentHugePages");
        // Payloads are large, short-lived arrays, which G1 treats as humongous objects. Parallel GC
        // does not, and with so little live data its pauses stay far below a lease.
        all.add("-XX:+UseParallelGC");
        // An object that survives two collections is long-lived. Copying it up to seven times made
        // the pauses of the first minute three times as long.
        all.add("-XX:InitialTenuringThreshold=1");
        all.add("-XX:MaxTenuringThreshold=2");
        all.add("-XX:MaxDirectMemorySize=512m");
        all.add("-XX:+ExitOnOutOfMemoryError");
        all.add("-XX:-UsePerfData");
        all.add("-Dio.netty.leakDetection.level=disabled"); // sampling takes 1 % of the CPU
        all.add("--enable-native-access=ALL-UNNAMED");
        all.add("--sun-misc-unsafe-memory-access=allow"); // for the Netty inside Ratis
        all.addAll(options);
        return java(all, "io.ashlar.node.Main", "--config", configuration.toString());
    }

    /** The command line that checks whether a new node could start with this configuration. */
    static List<String> check(Path configuration, boolean isRejoin) {
        List<String> options =
                List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData");
        List<String> line =
                java(options, "io.ashlar.node.startup.NewNodeCheck", configuration.toString());
        if (isRejoin) {
            line.add("rejoin");
        }
        return line;
    }

    /** The command line that surveys or recovers a stopped node. */
    static List<String> recovery(Path configuration, Path temporary, List<String> arguments) {
        List<String> options =
                List.of(
                        "-XX:MaxRAMPercentage=50",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow");
        List<String> line =
                java(
                        options,
                        "io.ashlar.node.startup.RecoveryMain",
                        configuration.toString(),
                        temporary.toString());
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
