package io.ashlar.cli.transfer;

import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.text.Progress;
import io.ashlar.common.Reason;
import io.ashlar.common.Sizes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Imports disks of an OVA into new volumes. No import is finished before all disks are written and
 * verified, so a fault in the archive cancels all of them. A failure of the cluster or a signal
 * leaves them for {@code --resume}.
 */
final class OvaImport {
    private record Written(
            OvfDescriptor.Disk disk, ImportTarget target, UUID stream, String summary) {}

    private final ClusterClient client;
    private final PrintWriter err;
    private final Import.Wanted wanted;
    private final String name;
    private final boolean isDryRun;
    private final List<Written> written = new ArrayList<>();

    /** Begun and not finished, by disk number. The shutdown hook reads it. */
    private final Map<Integer, ImportTarget> pending = new ConcurrentSkipListMap<>();

    private volatile boolean isPartlyFinished;

    private String fingerprint = "";

    /**
     * @param name the archive, for messages
     */
    OvaImport(
            ClusterClient client,
            PrintWriter err,
            Import.Wanted wanted,
            String name,
            boolean isDryRun) {
        this.client = client;
        this.err = err;
        this.wanted = wanted;
        this.name = name;
        this.isDryRun = isDryRun;
    }

    /**
     * @param start the first bytes of a tar archive
     * @param all the archive from its first byte
     * @param file null for a pipe
     * @return null if the archive is not an OVA
     */
    Import.@Nullable Result run(byte[] start, InputStream all, @Nullable Path file) {
        Thread hook = ImportTarget.atShutdown(this::printResumeHints);
        try (OvaArchive archive = new OvaArchive(start, all, file)) {
            byte[] descriptor = archive.readDescriptor();
            if (descriptor == null) {
                return null;
            }
            archive.checksums().verify();
            fingerprint = RawSource.fingerprint(start, file);
            List<OvfDescriptor.Disk> disks =
                    DiskChoice.of(OvfDescriptor.disks(descriptor), wanted, name);
            Map<String, OvfDescriptor.Disk> byMember = byFirstMember(archive, disks);
            // A name that is taken should fail now, not after hours of the disks before it.
            if (isDryRun || (disks.size() > 1 && !wanted.resume())) {
                Import.Result tried = combined(disks.stream().map(this::tried).toList());
                if (isDryRun) {
                    if (file != null) {
                        readFiles(archive, byMember, file);
                    }
                    return tried;
                }
            }
            readFiles(archive, byMember, file);
            for (OvfDescriptor.Disk disk : disks) {
                if (disk.file() == null) {
                    write(disk, null);
                }
            }
            return finish();
        } catch (IOException e) {
            throw cancel(e);
        } catch (CliException e) {
            printResumeHints();
            throw e;
        } finally {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    private static Map<String, OvfDescriptor.Disk> byFirstMember(
            OvaArchive archive, List<OvfDescriptor.Disk> disks) throws OvaException {
        Map<String, OvfDescriptor.Disk> byMember = new HashMap<>();
        for (OvfDescriptor.Disk disk : disks) {
            if (disk.isDelta()) {
                throw OvaDisks.delta("disk " + disk.id());
            }
            if (disk.file() == null) {
                continue;
            }
            Set<String> members = OvaFile.firstMembers(archive, disk.file());
            if (archive.lacks(members)) {
                throw archive.missing(members);
            }
            for (String member : members) {
                if (byMember.put(member, disk) != null) {
                    throw new OvaException(
                            "several disks have the file " + disk.file().href(),
                            "import them one by one, with --disk");
                }
            }
        }
        return byMember;
    }

    /** Verifies the disks in the order of the archive and, except in a dry run, writes them. */
    private void readFiles(
            OvaArchive archive, Map<String, OvfDescriptor.Disk> remaining, @Nullable Path file)
            throws IOException {
        List<OvaFile> read = new ArrayList<>();
        while (!remaining.isEmpty()) {
            String member = archive.moveTo(remaining.keySet());
            OvfDescriptor.Disk disk = Objects.requireNonNull(remaining.get(member));
            remaining.values().removeIf(disk::equals);
            var stored =
                    new OvaFile(archive, Objects.requireNonNull(disk.file()), member, file == null);
            try (DiskReader reader = OvaDisks.open(stored, disk, file)) {
                if (isDryRun) {
                    volumeBytes(disk, reader.bytes()); // refuses a --size that is too small
                    reader.copyTo((_, _, _) -> {});
                } else {
                    write(disk, reader);
                }
                if (reader.hasEndedEarly()) {
                    stored.requireConfirmedLength();
                }
            }
            stored.transferTo(OutputStream.nullOutputStream());
            read.add(stored);
        }
        archive.verify();
        for (OvaFile stored : read) {
            if (!stored.checkComplete()) {
                err.printf(
                        "ashlar: warning: %s has no checksum for %s%n",
                        name, OvaException.printable(stored.name()));
            }
        }
    }

    /**
     * @param reader null for an empty disk
     */
    private void write(OvfDescriptor.Disk disk, @Nullable DiskReader reader) throws IOException {
        long bytes = volumeBytes(disk, reader == null ? 0 : reader.bytes());
        ImportTarget target = target(disk);
        Schemas.Import begun = target.begin(request(disk, bytes));
        pending.put(disk.number(), target);
        Progress progress = new Progress(err, begun.position(), bytes);
        String summary;
        try (VolumeWriter writer = target.writer(begun, progress)) {
            if (reader != null) {
                SparseWriter sink = new SparseWriter(writer, wanted.resume());
                reader.copyTo(sink);
                sink.finish(bytes);
            }
        } finally {
            summary = progress.end();
        }
        written.add(new Written(disk, target, begun.stream(), summary));
    }

    /** The descriptor may give a disk more capacity than its image has. */
    private long volumeBytes(OvfDescriptor.Disk disk, long imageBytes) throws OvaException {
        Long size = wanted.bytes();
        if (size == null) {
            return ImportTarget.wholeBlocks(Math.max(disk.bytes(), imageBytes));
        }
        if (ImportTarget.wholeBlocks(size) < imageBytes) {
            throw new OvaException(
                    "disk %s has %s bytes".formatted(disk.id(), imageBytes),
                    "give a larger --size, or none");
        }
        return ImportTarget.wholeBlocks(size);
    }

    private Import.Result tried(OvfDescriptor.Disk disk) {
        long bytes = Objects.requireNonNullElse(wanted.bytes(), disk.bytes());
        return target(disk)
                .tried(request(disk, ImportTarget.wholeBlocks(Math.max(bytes, Sizes.BLOCK_BYTES))));
    }

    private ImportTarget target(OvfDescriptor.Disk disk) {
        String suffix = wanted.isAllDisks() ? "-" + disk.number() : "";
        return new ImportTarget(client, err, wanted.volume() + suffix, wanted.staleViews());
    }

    private Schemas.BeginImport request(OvfDescriptor.Disk disk, long bytes) {
        return ImportTarget.newVolume(wanted, bytes, fingerprint + "/disk/" + disk.number());
    }

    private Import.Result finish() {
        written.sort(Comparator.comparingInt(each -> each.disk().number()));
        List<Import.Result> results = new ArrayList<>();
        for (Written each : written) {
            results.add(
                    each.target()
                            .finish(
                                    new Schemas.FinishImport(each.stream(), null, null),
                                    "disk " + each.disk().number() + " of " + name,
                                    each.summary()));
            pending.remove(each.disk().number());
            isPartlyFinished = true;
        }
        return combined(results);
    }

    /** With {@code --all-disks}, the JSON output is an array however many disks there are. */
    private Import.Result combined(List<Import.Result> results) {
        if (!wanted.isAllDisks()) {
            return results.getFirst();
        }
        return new Import.Result(
                JsonNodeFactory.instance
                        .arrayNode()
                        .addAll(results.stream().map(Import.Result::answer).toList()),
                results.stream().map(Import.Result::text).collect(Collectors.joining()));
    }

    private CliException cancel(IOException cause) {
        String reason =
                (cause instanceof OvaException
                                ? cause
                                : OvaException.damaged(
                                        "it is damaged or truncated (" + Reason.of(cause) + ")"))
                        .getMessage();
        boolean isClean = true;
        for (ImportTarget target : pending.values()) {
            try {
                target.cancel();
            } catch (CliException e) {
                isClean = false; // the target has printed how to cancel it later
            }
        }
        return CliException.failed(
                name + " is refused" + (isClean ? ", and nothing was changed: " : ": ") + reason);
    }

    /** Once a volume is finished, the same command would be refused because that volume exists. */
    private void printResumeHints() {
        if (isPartlyFinished) {
            pending.forEach((disk, target) -> target.printResumeHintForDisk(disk));
        } else {
            pending.values().forEach(ImportTarget::printResumeHint);
        }
    }
}
