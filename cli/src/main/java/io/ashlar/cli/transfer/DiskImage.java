package io.ashlar.cli.transfer;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Shell;
import io.ashlar.cli.image.DamagedImageException;
import io.ashlar.cli.image.ImageLayout;
import io.ashlar.cli.image.SnapshotFiles;
import io.ashlar.cli.image.VhdFooter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.io.input.BoundedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the disk contents from an import source that is an image or a container. A format that
 * the CLI cannot read is rejected with a command line that converts it and works as printed.
 *
 * @param name for messages
 * @param file null for standard input
 * @param bytes the file's size; {@link RawSource#UNKNOWN} for a pipe
 * @param start the first bytes
 * @param end the last bytes, if available
 * @param check confirms the format
 * @param typed the user's command line
 * @param err for notices
 */
@SuppressWarnings("ArrayRecordComponent") // never compared or changed
record DiskImage(
        String name,
        @Nullable Path file,
        long bytes,
        byte[] start,
        byte[] end,
        FormatCheck check,
        TypedCommand typed,
        PrintWriter err) {
    private static final Duration SCAN_MAX = Duration.ofSeconds(5);
    private static final int PIECE_BYTES = 1 << 20;

    /**
     * The disk's contents; null if the source is already raw.
     *
     * @param all the source, from its first byte
     * @throws CliException with instructions, if it must be unpacked first
     */
    @Nullable RawSource disk(InputStream all) throws IOException {
        ImageKind kind = ImageKind.of(start, end);
        VhdFooter footer = VhdFooter.atEndOf(end);
        // The disk in a fixed VHD may begin like anything.
        if (footer != null && file != null && (kind == null || isFixedVhdOfThisSize(footer))) {
            return fixedVhd(footer, file, all);
        }
        if (kind == null) {
            check.require(ImportFormat.raw);
            return null;
        }
        if (kind.extraction() == ImageKind.Extraction.FILTER) {
            throw compressed(kind);
        }
        if (kind.extraction() == ImageKind.Extraction.NONE) {
            throw CliException.failed(
                    name
                            + " is "
                            + kind.description()
                            + ", not a disk; "
                            + kind.program()
                            + FormatCheck.OR_RAW);
        }
        if (file == null || bytes == RawSource.UNKNOWN) {
            throw CliException.failed(
                    name
                            + " is "
                            + kind.description()
                            + ", which cannot be read from a pipe; write it to a file, and import"
                            + " that"
                            + FormatCheck.OR_RAW);
        }
        if (kind.extraction() == ImageKind.Extraction.ARCHIVE) {
            throw CliException.failed(
                    name
                            + " is "
                            + kind.description()
                            + ", not a disk; unpack it, and import the disk that is in it: "
                            + kind.program()
                            + " "
                            + Shell.quote(file.toString())
                            + FormatCheck.OR_RAW);
        }
        return byQemu(kind, file);
    }

    // ---- images

    private boolean isFixedVhdOfThisSize(VhdFooter footer) {
        long rest = bytes - footer.bytes();
        return footer.type() == VhdFooter.FIXED
                && footer.bytes() > 0
                && (rest == VhdFooter.BYTES || rest == VhdFooter.BYTES - 1);
    }

    /** A fixed VHD is raw data plus a footer. */
    private RawSource fixedVhd(VhdFooter footer, Path image, InputStream all) throws IOException {
        if (footer.type() != VhdFooter.FIXED
                || footer.bytes() <= 0
                || footer.bytes() >= bytes - VhdFooter.BYTES / 2) {
            throw CliException.failed(
                    name
                            + " has a VHD footer, but its beginning is missing; copy it again"
                            + FormatCheck.OR_RAW);
        }
        check.require(ImportFormat.vhd);
        SnapshotFiles.requireNone(image);
        tell("a fixed VHD image; its footer is left out");
        return new RawSource(
                name,
                footer.bytes(),
                RawSource.fingerprint(start, image),
                () ->
                        BoundedInputStream.builder()
                                .setInputStream(all)
                                .setMaxCount(footer.bytes())
                                // At its end, the source reports whether it was modified.
                                .setOnMaxCount(
                                        (_, _) -> all.transferTo(OutputStream.nullOutputStream()))
                                .get());
    }

    /** Checks the image with qemu-img, and streams its disk. */
    private RawSource byQemu(ImageKind kind, Path image) throws IOException {
        ImportFormat format = kind.format();
        if (format == null) {
            throw CliException.failed(
                    "%s is %s, which cannot be checked for damage; if it is whole, convert it first: %s; and import that%s"
                            .formatted(
                                    name,
                                    kind.description(),
                                    QemuImg.conversion(image, kind.program()),
                                    FormatCheck.OR_RAW));
        }
        check.require(format);
        VhdFooter footer = VhdFooter.of(start);
        if (footer != null && footer.type() == VhdFooter.DIFFERENCING) {
            throw CliException.failed(
                    name
                            + " is a differencing VHD image, which has only what differs from its"
                            + " parent; merge them where it was made (Merge-VHD of Hyper-V), and"
                            + " import the result");
        }
        QemuImg.check(
                name + " is " + kind.description() + ", which is read by",
                "import its plain contents");
        long diskBytes;
        try {
            diskBytes = QemuImg.diskBytes(image, kind.program());
        } catch (DamagedImageException e) {
            throw CliException.failed(
                    "%s; copy it again; if there is no better copy, and zeros may replace what is missing, convert it first: %s; and import that"
                            .formatted(e.getMessage(), QemuImg.conversion(image, kind.program())));
        }
        tell(kind.description() + ", which QEMU decodes");
        return new RawSource(
                name,
                diskBytes,
                RawSource.fingerprint(start, image),
                () ->
                        QemuDisk.open(
                                image,
                                kind.program(),
                                () -> ImageLayout.check(image, kind.program(), diskBytes)),
                () -> QemuImg.readAll(image, kind.program(), diskBytes));
    }

    private void tell(String what) {
        err.println("ashlar: " + name + " is " + what);
    }

    // ---- compressed files

    private CliException compressed(ImageKind kind) {
        String unpack = kind.program() + (file == null ? "" : " " + Shell.quote(file.toString()));
        String missing = "";
        ImageKind inner = null;
        if (file != null && bytes != RawSource.UNKNOWN) {
            try {
                inner = kindInside(kind.program(), file);
            } catch (IOException e) {
                missing =
                        " (needs " + kind.program().split(" ", -1)[0] + ", which is missing here)";
            }
        }
        String how;
        if (inner == ImageKind.OVA) {
            how =
                    "so decompress it in a pipeline: "
                            + unpack
                            + " | "
                            + typed.with("-")
                            + (check.hasSize() && check.given() == null ? " --format ova" : "");
        } else if (inner == ImageKind.TAR) {
            how =
                    "not a disk; unpack it, and import the disk that is in it: "
                            + unpack
                            + " | tar -xvkf -";
        } else if (inner != null && file != null) {
            Path unpacked = QemuImg.fresh(file, "");
            ImportFormat format = check.given() == null ? inner.format() : null;
            how =
                    "and has "
                            + inner.description()
                            + " in it; unpack that first: "
                            + unpack
                            + " > "
                            + Shell.quote(unpacked.toString())
                            + " && "
                            + typed.with(unpacked.toString())
                            + (format == null ? "" : " --format " + format);
        } else {
            boolean hasSize = file == null || typed.hasSize();
            how =
                    "so decompress it in a pipeline: "
                            + unpack
                            + " | "
                            + typed.with("-")
                            + (hasSize ? "" : " --size \"$(" + unpack + " | wc -c)\"");
        }
        return CliException.failed(
                name + " is " + kind.description() + ", " + how + missing + FormatCheck.OR_RAW);
    }

    /** The kind of image in a compressed file; null for raw data. */
    private static @Nullable ImageKind kindInside(String program, Path file) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.split(" ", -1)));
        command.add(file.toString());
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try (InputStream in = process.getInputStream()) {
            byte[] start = in.readNBytes(RawSource.START_BYTES);
            ImageKind kind = ImageKind.of(start, new byte[0]);
            if (kind == ImageKind.TAR && OvaArchive.startsWithDescriptor(start)) {
                return ImageKind.OVA;
            }
            return kind == null && isFixedVhd(start, in, file) ? ImageKind.VHD : kind;
        } finally {
            process.destroy();
        }
    }

    /**
     * A fixed VHD is only recognizable by its footer. If the scan takes too long, the file name
     * decides.
     */
    private static boolean isFixedVhd(byte[] start, InputStream in, Path file) throws IOException {
        long deadline = System.nanoTime() + SCAN_MAX.toNanos();
        byte[] end = start;
        for (byte[] piece = in.readNBytes(PIECE_BYTES);
                piece.length > 0;
                piece = in.readNBytes(PIECE_BYTES)) {
            if (System.nanoTime() - deadline > 0) {
                return file.toString().matches("(?i).*\\.vhd\\.\\w+");
            }
            end = Import.lastOf(end, piece, piece.length);
        }
        return VhdFooter.atEndOf(end) != null;
    }
}
