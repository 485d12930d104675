package io.ashlar.cli.setup;

import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.node.StringNode;

/**
 * The systemd drop-in that orders a node after its mounts. Data disks are only wanted: with
 * RequiresMountsFor=, one dead disk would stop the node. WantsMountsFor= needs systemd 256, so the
 * mount unit of each path and of its parents is named instead.
 */
final class MountDependencies {
    private static final Path FILE = Path.of("/etc/systemd/system/ashlar.service.d/mounts.conf");

    private MountDependencies() {}

    static void install(Path metadata, List<Path> disks) throws IOException {
        Files.createDirectories(FILE.resolveSibling(""));
        DurableFile.write(
                FILE, dropIn(metadata, disks).getBytes(StandardCharsets.UTF_8), DurableFile.PUBLIC);
    }

    static void installIfMissing(Path metadata, List<Path> disks) throws IOException {
        if (!Files.exists(FILE)) {
            install(metadata.normalize(), disks.stream().map(Path::normalize).toList());
        }
    }

    /** The paths must be absolute and normalized. */
    static String dropIn(Path metadata, List<Path> disks) {
        String quoted = StringNode.valueOf(metadata.toString()).toString().replace("%", "%%");
        return disks.stream()
                .flatMap(MountDependencies::mountUnits)
                .distinct()
                .map(unit -> "Wants=" + unit + "\nAfter=" + unit + "\n")
                .collect(Collectors.joining("", "[Unit]\nRequiresMountsFor=" + quoted + "\n", ""));
    }

    private static Stream<String> mountUnits(Path disk) {
        return IntStream.rangeClosed(1, disk.getNameCount())
                .mapToObj(depth -> escape(disk.subpath(0, depth).toString()) + ".mount");
    }

    /** See systemd.unit(5), "String Escaping for Inclusion in Unit Names". */
    private static String escape(String relativePath) {
        StringBuilder name = new StringBuilder();
        for (byte b : relativePath.getBytes(StandardCharsets.UTF_8)) {
            boolean isPlain = (b > 0 && Character.isLetterOrDigit(b)) || b == ':' || b == '_';
            if (b == '/') {
                name.append('-');
            } else if (isPlain || (b == '.' && !name.isEmpty())) {
                name.append((char) b);
            } else {
                name.append("\\x").append(HexFormat.of().toHexDigits(b));
            }
        }
        return name.toString();
    }
}
