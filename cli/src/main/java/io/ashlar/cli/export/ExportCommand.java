package io.ashlar.cli.export;

import io.ashlar.cli.client.Connection;
import io.ashlar.cli.transfer.ImportFormat;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume export}. */
@Command(
        name = "export",
        description = {
            "Export a volume's contents to a file or to standard output ('-'), while hosts keep"
                    + " using it.",
            "Without @SNAPSHOT, a temporary snapshot is taken; a stream's snapshot is kept as the"
                    + " base of the next increment. With --from, only the changes since that"
                    + " snapshot are written, as a stream for 'ashlar volume import'.",
            "Use --resume to continue an interrupted export."
        })
public final class ExportCommand implements Runnable {
    enum Format {
        /** A sparse raw image. */
        raw,
        qcow2,
        /** For imports; see docs/export-format.md. */
        stream
    }

    @Mixin private Connection connection;

    @Parameters(
            index = "0",
            paramLabel = "VOLUME[@SNAPSHOT]",
            description = "The volume or snapshot to export.")
    private String what = "";

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "A new file, or '-' for standard output.")
    private String file = "";

    @Option(
            names = "--from",
            paramLabel = "SNAPSHOT",
            description = "Export only the changes since this snapshot of the volume.")
    private @Nullable String from;

    @Option(
            names = "--format",
            paramLabel = "raw|qcow2|stream",
            description =
                    "raw (default), qcow2 (needs qemu-img), or stream, which 'ashlar volume"
                            + " import' verifies; always stream with --from.")
    private @Nullable Format format;

    @Option(
            names = "--clear",
            description =
                    "Export an encrypted volume unencrypted, as raw and qcow2 need. By default its"
                            + " stream is encrypted, and can be imported by clusters with the same"
                            + " cluster key.")
    private boolean clear;

    @Option(names = "--resume", description = "Resume an interrupted export.")
    private boolean resume;

    @Override
    public void run() {
        Format wanted = format != null ? format : from != null ? Format.stream : Format.raw;
        if (from != null && wanted != Format.stream) {
            throw connection.usage("--from requires --format stream");
        }
        if (file.equals("-") && (resume || wanted == Format.qcow2)) {
            throw connection.usage(
                    (resume ? "--resume" : "--format qcow2") + " needs a file, not '-'");
        }
        if (format == null && wanted == Format.raw && ImportFormat.isNamedAsPacked(Path.of(file))) {
            throw connection.usage(
                    "the default format is raw, but the name "
                            + file
                            + " says otherwise; give --format, or a name that ends in .img");
        }
        PrintWriter err = connection.err();
        var export = new Export(connection.client(), err, what, from, wanted, resume, clear);
        if (file.equals("-")) {
            // Not System.out, which hides a broken pipe.
            err.println(export.toPipe(new FileOutputStream(FileDescriptor.out)));
            return;
        }
        Export.Result result = export.toFile(Path.of(file));
        connection.print(
                result.snapshot(),
                () -> "%s exported to %s: %s%n".formatted(what, file, result.summary()));
    }
}
