package io.ashlar.cli.transfer;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.RetryingClient;
import io.ashlar.cli.client.StaleViewOption;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.text.Progress;
import io.ashlar.common.PrintableText;
import io.ashlar.common.Sizes;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/** The API calls that begin, finish and cancel the import into one volume. */
record ImportTarget(
        ClusterClient client, PrintWriter err, String volume, StaleViewOption staleViews) {

    static long wholeBlocks(long bytes) {
        return Math.ceilDiv(bytes, Sizes.BLOCK_BYTES) * Sizes.BLOCK_BYTES;
    }

    /**
     * The request that creates a volume for a disk's contents.
     *
     * @param fingerprint identifies the contents on a resume
     */
    static Schemas.BeginImport newVolume(Import.Wanted wanted, long bytes, String fingerprint) {
        UUID stream =
                UUID.nameUUIDFromBytes(
                        ("raw/" + bytes + "/" + fingerprint).getBytes(StandardCharsets.UTF_8));
        return new Schemas.BeginImport(
                stream,
                bytes,
                null,
                wanted.pool(),
                null,
                null,
                wanted.resume(),
                wanted.encrypted());
    }

    /** Registers a shutdown hook, which the caller must remove. */
    static Thread atShutdown(Runnable action) {
        Thread hook = Thread.ofPlatform().unstarted(action);
        Runtime.getRuntime().addShutdownHook(hook);
        return hook;
    }

    /** A dry run: checks the start of the import, not its data. */
    Import.Result tried(Schemas.BeginImport request) {
        JsonNode answer =
                client.send(staleViews.applyTo(Api.beginImport(volume, request)).dryRun()).json();
        String what =
                request.base() == null
                        ? "make volume " + volume
                        : "keep hosts from using volume "
                                + volume
                                + ", and bring it up to snapshot "
                                + request.snapshot();
        return new Import.Result(answer, Action.of(what).would());
    }

    /** Repeats the request until the volume is ready; an increment's base is compared first. */
    Schemas.Import begin(Schemas.BeginImport request) {
        Schemas.Import begun = client.call(staleViews.applyTo(Api.beginImport(volume, request)));
        Objects.requireNonNullElse(begun.notes(), List.<String>of())
                .forEach(note -> err.println("ashlar: warning: " + PrintableText.escape(note)));
        while (!begun.isReady()) {
            begun = client.call(Api.beginImport(volume, request.toBuilder().resume(true).build()));
        }
        return begun;
    }

    VolumeWriter writer(Schemas.Import begun, Progress progress) {
        return new VolumeWriter(new RetryingClient(client), volume, begun, progress);
    }

    /**
     * @param name the source, for the summary
     */
    Import.Result finish(Schemas.FinishImport request, String name, String summary) {
        return new Import.Result(
                client.send(Api.finishImport(volume, request)).json(),
                "volume %s imported from %s: %s%n".formatted(volume, name, summary));
    }

    void cancel() {
        try {
            client.send(Api.cancelImport(volume));
        } catch (CliException e) {
            printResumeHint();
            throw e;
        }
    }

    void printResumeHint() {
        printHint("repeat the command with --resume");
    }

    /** For one disk of an OVA whose other disks must not be imported again. */
    void printResumeHintForDisk(int number) {
        printHint("run 'ashlar volume import FILE " + volume + " --disk " + number + " --resume'");
    }

    private void printHint(String resume) {
        err.println(
                "ashlar: not finished, and no host can use volume "
                        + volume
                        + " until it is; "
                        + resume
                        + " to continue, or cancel it with 'ashlar volume import --cancel "
                        + volume
                        + "'");
    }
}
