package io.ashlar.cli.setup;

import io.ashlar.cli.client.NodeFile;
import io.ashlar.cli.common.Invocation;
import io.ashlar.common.files.NativeLibraries;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar node run}. */
@Command(
        name = "run",
        description = {
            "Run this machine's node in the foreground; the systemd unit does this.",
            "SIGTERM starts a graceful shutdown. The exit code is 2 for a wrong configuration."
        })
public final class RunCommand implements Runnable {
    @Mixin private Invocation invocation;

    @Mixin private ConfigOption config = new ConfigOption();

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description =
                    "Java heap, as 768m or 4g. Default: 2g plus 128m per TiB of disk, at most half"
                            + " of the memory; 256m for a witness.")
    private @Nullable String heap;

    @Option(
            names = "--jvm-option",
            paramLabel = "OPTION",
            description = "A further option for the JVM; may be repeated.")
    private List<String> options = new ArrayList<>();

    @Option(names = "--dry-run", description = "Print the java command line and exit.")
    private boolean isDryRun;

    @Override
    public void run() {
        if (heap != null && !heap.matches("[1-9][0-9]{0,6}[mMgG]")) {
            throw invocation.usage("--heap is a size such as 768m or 4g, not '" + heap + "'");
        }
        String size = heap == null ? sized() : heap;
        Path cache = Path.of(System.getProperty("ashlar.serviceCache", ""));
        List<String> all = new ArrayList<>(NodeJvm.cacheOptions(cache, size, options));
        // UCX's binding unpacks its library only there.
        NativeLibraries.replacement(List.of())
                .ifPresent(directory -> all.add("-Djava.io.tmpdir=" + directory));
        all.addAll(options);
        List<String> command = NodeJvm.node(config.file.toAbsolutePath(), size, all);
        if (isDryRun) {
            command.forEach(invocation.out()::println);
        } else {
            Execv.replaceProcess(command);
        }
    }

    /** The node reports what is wrong with its configuration, so that is not checked here. */
    private String sized() {
        Optional<NodeFile> node = NodeFile.readIfPossible(config.file);
        if (node.filter(NodeFile::isWitness).isPresent()) {
            return NodeJvm.WITNESS_HEAP;
        }
        List<Path> disks = node.map(NodeFile::dataDirectories).orElse(List.of());
        HeapSize size = HeapSize.forDisks(disks);
        size.warning().ifPresent(invocation::warn);
        return size.option();
    }
}
