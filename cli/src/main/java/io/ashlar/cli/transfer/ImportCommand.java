package io.ashlar.cli.transfer;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.StaleViewOption;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.ByteSize;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ashlar volume import}. */
@Command(
        name = "import",
        description = {
            "Create a volume from a file, or update one with an incremental stream from 'ashlar"
                    + " volume export --from'.",
            "A stream that is corrupt, incomplete, or based on another snapshot changes nothing."
                    + " No host can use the volume until the import ends, so the command asks for"
                    + " confirmation if the volume is mapped.",
            "Continue an interrupted import with --resume, or cancel it with --cancel VOLUME."
        })
public final class ImportCommand implements Runnable {
    @Spec private CommandSpec spec;

    @Mixin private ConfirmingConnection connection;
    @Mixin private StaleViewOption staleViews;

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description =
                    "A stream, a raw disk image, a block device, an OVA, or a qcow2, VMDK, VHD,"
                            + " VHDX or VDI image, which needs qemu-img; '-' for standard input."
                            + " With --cancel, the volume.")
    private String file = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VOLUME",
            description =
                    "A new volume or, for an incremental stream, a volume that has its base"
                            + " snapshot.")
    private @Nullable String volume;

    @Option(
            names = "--pool",
            paramLabel = "POOL",
            description = "Pool of a new volume; default: default.")
    private @Nullable String pool;

    @Option(
            names = {"-s", "--size"},
            paramLabel = "SIZE",
            description =
                    "Size of a new volume, for example 10GiB; required for raw data from standard"
                            + " input.")
    private @Nullable String size;

    @Option(
            names = "--zero-rest",
            description =
                    "Allow raw data from standard input to be shorter than --size; the rest reads"
                            + " as zeros. By default, short input is treated as truncated.")
    private boolean zeroRest;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description =
                    "One of ${COMPLETION-CANDIDATES}; needed if the file's name and contents do"
                            + " not agree. With raw, the bytes are imported as they are, even if"
                            + " they look like an image.")
    private @Nullable ImportFormat format;

    @Option(
            names = "--encrypted",
            negatable = true,
            description =
                    "Encrypt the new volume at rest, as 'ashlar volume create' does; an existing"
                            + " volume must already be encrypted. This is the default for an"
                            + " encrypted stream.")
    private @Nullable Boolean encrypted;

    @Option(
            names = "--disk",
            paramLabel = "DISK",
            description = "The disk of an OVA to import: its number, id or file name.")
    private @Nullable String disk;

    @Option(
            names = "--all-disks",
            description = "Import every disk of an OVA, as VOLUME-1, VOLUME-2 and so on.")
    private boolean allDisks;

    @Option(names = "--resume", description = "Resume an interrupted import.")
    private boolean resume;

    @Option(
            names = "--cancel",
            description =
                    "Cancel an interrupted import. The volume reverts to its previous contents,"
                            + " or is deleted if it was created for the import.")
    private boolean cancel;

    @Override
    public void run() {
        if (cancel != (volume == null)) {
            throw connection.usage(
                    cancel ? "--cancel takes the volume alone" : "name the volume after the file");
        }
        if (volume == null) {
            cancelImport(file);
            return;
        }
        if (allDisks && (disk != null || size != null)) {
            throw connection.usage("--all-disks excludes --disk and --size; leave one out");
        }
        var typed =
                new TypedCommand(spec.root().commandLine().getParseResult().originalArgs(), file);
        var wanted =
                new Import.Wanted(
                        volume,
                        pool,
                        bytes(),
                        resume,
                        encrypted,
                        format,
                        zeroRest,
                        disk,
                        allDisks,
                        staleViews,
                        typed);
        var job =
                new Import(
                        connection.client(), connection.err(), connection.confirmation(), wanted);
        boolean isStandardInput = file.equals("-");
        Path source = Path.of(isStandardInput ? "/dev/stdin" : file);
        try (var _ = QemuLock.hold(source, isStandardInput ? "standard input" : file)) {
            Import.Result result =
                    isStandardInput ? job.fromPipe(System.in, source) : job.fromFile(source);
            connection.print(result.answer(), result::text);
        }
    }

    private void cancelImport(String name) {
        ClusterClient client = connection.client();
        Schemas.Volume seen = client.call(Api.showVolume(name));
        Long position = seen.imported();
        if (position == null) {
            throw CliException.failed(
                    "nothing is being imported into volume "
                            + name
                            + "; 'ashlar volume show' shows imports");
        }
        // A volume that existed before the import has its base snapshot.
        boolean isNew = client.send(Api.listSnapshots(name, null, null, null)).json().isEmpty();
        String what =
                "cancel the import into volume %s, which has reached %s of %s%s"
                        .formatted(
                                name,
                                ByteSize.format(position),
                                ByteSize.format(seen.bytes()),
                                isNew
                                        ? ", and delete the volume, which was created for it"
                                        : "; the volume reverts to its previous contents");
        connection.change(
                Action.deleting(what),
                Api.cancelImport(name),
                "the import into volume "
                        + name
                        + (isNew
                                ? " is cancelled, and the volume is deleted\n"
                                : " is cancelled\n"));
    }

    private @Nullable Long bytes() {
        try {
            return size == null ? null : ByteSize.parse(size);
        } catch (IllegalArgumentException e) {
            throw connection.usage("--size: " + e.getMessage());
        }
    }
}
