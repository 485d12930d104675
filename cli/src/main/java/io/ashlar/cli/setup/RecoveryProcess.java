package io.ashlar.cli.setup;

import io.ashlar.cli.client.NodeFile;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.common.Reason;
import io.ashlar.common.files.FileTree;
import io.ashlar.common.files.NativeLibraries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the node's recovery code on a stopped node's directories, in a child process. */
final class RecoveryProcess {
    private final Path configuration;
    private final NodeFile node;
    private final Invocation invocation;

    RecoveryProcess(Path configuration, Invocation invocation) {
        this.configuration = configuration.toAbsolutePath();
        this.node = NodeFile.read(configuration);
        this.invocation = invocation;
    }

    /**
     * @param isShown whether its report and warnings are printed
     * @throws CliException if it fails
     */
    void run(List<String> arguments, boolean isShown) {
        try {
            FileOwners.restoreMetadataDirectory(configuration, node);
            // RocksDB's native library is unpacked there.
            Path parent =
                    NativeLibraries.replacement(List.of())
                            .orElse(Path.of(System.getProperty("java.io.tmpdir")));
            Path temporary = Files.createTempDirectory(parent, "ashlar-recovery");
            try {
                run(arguments, isShown, temporary);
            } finally {
                FileTree.delete(temporary);
                FileOwners.followMetadataDirectory(node.metadataDirectory(), node.storage());
            }
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    /** Prepares the service for its start, on a server whose system was reinstalled. */
    void restoreInstallation() {
        try {
            FileOwners.restoreInstallation(configuration, node);
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    private static CliException unusable(IOException e) {
        return CliException.failed(
                "%s cannot be used (%s); run this as root".formatted(e.getMessage(), Reason.of(e)));
    }

    private void run(List<String> arguments, boolean isShown, Path temporary) throws IOException {
        Path errors = temporary.resolve("errors");
        Process process =
                new ProcessBuilder(NodeJvm.recovery(configuration, temporary, arguments))
                        .redirectError(errors.toFile())
                        .start();
        String report = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int code = process.onExit().join().exitValue();
        List<String> warnings =
                new ArrayList<>(
                        new String(Files.readAllBytes(errors), StandardCharsets.UTF_8)
                                .lines()
                                .toList());
        String failure =
                code == 0 || warnings.isEmpty()
                        ? "it ended with exit code " + code
                        : warnings.removeLast();
        if (isShown || code != 0) {
            warnings.forEach(invocation::warn);
            invocation.write(report);
        }
        if (code != 0) {
            throw CliException.failed(failure);
        }
    }
}
