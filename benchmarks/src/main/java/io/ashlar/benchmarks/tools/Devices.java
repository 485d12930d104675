package io.ashlar.benchmarks.tools;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.Check;
import io.ashlar.common.NodeId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.files.FileTree;
import io.ashlar.common.time.BootTimeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** Creates and removes the devices that benchmarks measure. */
public final class Devices {
    /** Where they are unless a benchmark is given another directory. */
    public static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.home", "."), "benchmarks/target");

    private Devices() {}

    /** The defaults, with the native libraries beside the device. */
    public static DeviceConfig config(Path path) {
        return DeviceConfig.of(path, new UUID(1, 1), new NodeId(1), new BootTimeClock())
                .withNativeDirectory(path.resolveSibling("native"));
    }

    /** Formats a device, and opens it. */
    public static ChunkDevice create(DeviceConfig config) {
        RocksChunkDevice.format(config, RandomSource.system());
        return RocksChunkDevice.open(config, _ -> false);
    }

    public static void delete(Path path) throws IOException {
        if (Files.exists(path)) {
            FileTree.delete(path);
        }
    }

    /** Drops a file from the page cache. */
    public static void evict(Path file) throws IOException, InterruptedException {
        List<String> dd =
                List.of(
                        "dd",
                        "of=" + file,
                        "oflag=nocache",
                        "conv=notrunc,fdatasync",
                        "count=0",
                        "status=none");
        Check.invariant(new ProcessBuilder(dd).inheritIO().start().waitFor() == 0, "dd failed");
    }
}
