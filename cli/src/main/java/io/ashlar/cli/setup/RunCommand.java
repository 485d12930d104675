package io.ashlar.cli.setup;

import io.ashlar.cli.client.NodeFile;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.common.ByteSize;
import io.ashlar.common.Reason;
import io.ashlar.common.files.NativeLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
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
public final class RunCommand implements Callable<Integer> {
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

    @Option(
            names = "--dry-run",
            description =
                    "Print the java command line, and check the options, configuration, ports and credentials, without starting the node.")
    private boolean isDryRun;

    @Override
    public Integer call() {
        if (heap != null && !heap.matches("[1-9][0-9]{0,6}[mMgG]")) {
            throw invocation.usage("--heap is a size such as 768m or 4g, not '" + heap + "'");
        }
        if (heap != null && NodeJvm.bytes(heap) > HeapSize.memoryBytes()) {
            throw invocation.usage(
                    "--heap %s is more than this machine's %s of memory; give at most half of that"
                            .formatted(heap, ByteSize.format(HeapSize.memoryBytes())));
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
            return check(size, all);
        }
        Execv.replaceProcess(command);
        return CliException.EXIT_OK;
    }

    /** Returns the exit code with which the node would refuse to start, or 0. */
    private int check(String size, List<String> jvmOptions) {
        // With only a heap size, a machine without a node asks for the JVM's options.
        boolean hasNode =
                heap == null
                        || invocation.givenOptions().contains("--config")
                        || Files.exists(config.file);
        if (!hasNode) {
            invocation.warn(config.file + " does not exist, so no node would start");
        }
        Optional<Path> file = Optional.of(config.file.toAbsolutePath()).filter(_ -> hasNode);
        try {
            CheckProcess check = CheckProcess.run(NodeJvm.startCheck(file, size, jvmOptions));
            if (check.exitCode() != 0) {
                invocation
                        .err()
                        .println("ashlar: the node would not start: " + check.output().strip());
            }
            return check.exitCode();
        } catch (IOException e) {
            throw CliException.failed("the checks cannot run: " + Reason.of(e));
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
