package io.ashlar.cli.transfer;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.image.DamagedImageException;
import io.ashlar.cli.image.VhdFooter;
import io.ashlar.cli.image.VmdkHeader;
import io.ashlar.common.Reason;
import io.ashlar.common.Sizes;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the reader for a disk file of an OVA. Stream-optimized VMDKs and raw disks are decoded as
 * they are read. Other formats need random access, and go through a temporary file and QEMU.
 */
final class OvaDisks {
    private static final Set<ImageKind> CONVERTED =
            EnumSet.of(
                    ImageKind.VMDK, ImageKind.QCOW2, ImageKind.VHD, ImageKind.VHDX, ImageKind.VDI);

    private static final int QCOW2_VERSION = 4;
    private static final int QCOW2_BACKING_FILE = 8;
    private static final int QCOW2_INCOMPATIBLE_FEATURES = 72;
    private static final long QCOW2_EXTERNAL_DATA = 1 << 2;

    private OvaDisks() {}

    /**
     * @param ova the archive, whose directory is preferred for temporary files; null for a pipe
     */
    static DiskReader open(OvaFile file, OvfDescriptor.Disk disk, @Nullable Path ova)
            throws IOException {
        InputStream in = new BufferedInputStream(file, OvaArchive.BUFFER_BYTES);
        if (OvaArchive.isGzip(peek(in))) {
            in =
                    new BufferedInputStream(
                            new GZIPInputStream(in, OvaArchive.BUFFER_BYTES),
                            OvaArchive.BUFFER_BYTES);
        }
        byte[] start = peek(in);
        String name = file.name();
        String format = disk.format().toLowerCase(Locale.ROOT);
        ImageKind kind = ImageKind.of(start, new byte[0]);
        if (format.matches(".*\\braw\\b.*")) {
            if (kind != null) {
                throw OvaException.needsUnpacking(
                        name + " is " + kind.description() + ", but the descriptor says raw");
            }
            return new Raw(in, disk.bytes(), name);
        }
        if (VmdkStream.matches(start)) {
            return new VmdkStream(in, name);
        }
        if (kind == null && name.matches("(?i).*\\.vhd(\\.gz)?")) {
            kind = ImageKind.VHD; // a fixed VHD has only a footer
        }
        if (kind == null) {
            if (name.matches("(?i).*\\.(raw|img)(\\.gz)?") && !format.matches(".*(vmdk|qcow).*")) {
                return new Raw(in, disk.bytes(), name);
            }
            throw OvaException.damaged(name + " is not a disk image");
        }
        checkSelfContained(kind, start, name);
        return convert(in, kind, name, ova);
    }

    static OvaException delta(String name) {
        return new OvaException(
                name + " has only the changes to another disk",
                "merge the machine's snapshots, or clone it in full, and export it again");
    }

    private static byte[] peek(InputStream in) throws IOException {
        in.mark(VhdFooter.BYTES);
        byte[] start = in.readNBytes(VhdFooter.BYTES);
        in.reset();
        return start;
    }

    /** Runs before qemu-img, which opens some of the files that an image names even for "info". */
    private static void checkSelfContained(ImageKind kind, byte[] start, String name)
            throws OvaException {
        if (!CONVERTED.contains(kind)) {
            throw OvaException.needsUnpacking(name + " is " + kind.description());
        }
        if (start.length < VhdFooter.BYTES && kind != ImageKind.VMDK) {
            throw OvaException.damaged(name + " is truncated");
        }
        VhdFooter footer = VhdFooter.of(start);
        ByteBuffer header = ByteBuffer.wrap(start);
        boolean isQcow2 = kind == ImageKind.QCOW2;
        if ((footer != null && footer.type() == VhdFooter.DIFFERENCING)
                || (isQcow2 && header.getLong(QCOW2_BACKING_FILE) != 0)) {
            throw delta(name);
        }
        boolean hasDataFile =
                isQcow2
                        && header.getInt(QCOW2_VERSION) > 2
                        && (header.getLong(QCOW2_INCOMPATIBLE_FEATURES) & QCOW2_EXTERNAL_DATA) != 0;
        if (hasDataFile || (kind == ImageKind.VMDK && VmdkHeader.of(start) == null)) {
            throw OvaException.needsUnpacking(name + " keeps its data in other files");
        }
    }

    private static DiskReader convert(
            InputStream in, ImageKind kind, String name, @Nullable Path ova) throws IOException {
        QemuImg.check(
                OvaException.printable(name) + " is " + kind.description() + ", which is read by",
                "export the machine with stream-optimized VMDKs");
        Path image = temporary(ova);
        try {
            spool(in, image);
            return decode(image, kind, name);
        } finally {
            Files.delete(image);
        }
    }

    /** Prefers the archive's directory, which is likely to have enough space. */
    private static Path temporary(@Nullable Path ova) throws IOException {
        Path directory = ova == null ? null : ova.toAbsolutePath().getParent();
        Path file =
                directory != null && Files.isWritable(directory)
                        ? Files.createTempFile(directory, ".ashlar-", ".raw")
                        : Files.createTempFile("ashlar-", ".raw");
        file.toFile().deleteOnExit();
        return file;
    }

    private static void spool(InputStream in, Path image) throws IOException {
        byte[] piece = new byte[OvaArchive.BUFFER_BYTES];
        try (OutputStream out = Files.newOutputStream(image)) {
            for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                try {
                    out.write(piece, 0, count);
                } catch (IOException e) {
                    throw new OvaException(
                            "cannot write " + image + " (" + Reason.of(e) + ")",
                            "move the OVA to a directory with room for a copy of the disk");
                }
            }
        }
    }

    private static DiskReader decode(Path image, ImageKind kind, String name) throws IOException {
        try {
            long bytes = QemuImg.diskBytes(image, kind.program());
            return new Raw(QemuDisk.open(image, kind.program(), () -> {}), bytes, name);
        } catch (CliException e) {
            throw OvaException.needsUnpacking(name + " is encrypted, or depends on another file");
        } catch (DamagedImageException e) {
            throw damaged(name, e);
        } catch (IOException e) {
            throw OvaException.needsUnpacking(name + " cannot be converted (" + Reason.of(e) + ")");
        }
    }

    private static OvaException damaged(String name, DamagedImageException cause) {
        return OvaException.damaged(name + " is truncated or damaged: " + cause.reason());
    }

    /** Raw data in whole sectors, of at most {@code bytes}. */
    private static final class Raw implements DiskReader {
        private final InputStream in;
        private final long bytes;
        private final String name;
        private long offset;

        Raw(InputStream in, long bytes, String name) {
            this.in = in;
            this.bytes = bytes;
            this.name = name;
        }

        @Override
        public long bytes() {
            return bytes;
        }

        @Override
        public boolean hasEndedEarly() {
            return offset < bytes;
        }

        @Override
        public void copyTo(Sink sink) throws IOException {
            byte[] piece = new byte[OvaArchive.BUFFER_BYTES];
            int count;
            while ((count = next(piece)) > 0) {
                if (offset + count > bytes) {
                    throw OvaException.needsUnpacking(name + " is larger than the disk's capacity");
                }
                if (count % Sizes.SECTOR_BYTES != 0) {
                    throw OvaException.damaged(
                            "%s has %s bytes, which is not a whole number of sectors, so it is truncated or not a disk"
                                    .formatted(name, offset + count));
                }
                sink.write(offset, piece, count);
                offset += count;
            }
        }

        private int next(byte[] piece) throws IOException {
            try {
                offset += in instanceof QemuDisk disk ? disk.skipZeros() : 0;
                return in.readNBytes(piece, 0, piece.length);
            } catch (DamagedImageException e) {
                throw damaged(name, e);
            }
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
