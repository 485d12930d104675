package io.ashlar.cli.transfer;

import io.ashlar.cli.image.VhdFooter;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.Collections;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the members of an OVA (DMTF DSP0243), which is a tar archive, possibly compressed
 * with gzip. Nothing is extracted, and names are only compared, never opened as paths.
 *
 * <p>A file is indexed first, so its members may be in any order. A pipe is read once, and needs
 * the descriptor before the disks, as the specification requires. Not thread-safe.
 */
final class OvaArchive implements Closeable {
    static final int BUFFER_BYTES = 1 << 16;

    private static final int TEXT_BYTES_MAX = 16 << 20;
    private static final int MEMBERS_MAX = 100_000;

    private final @Nullable Path file;
    private final boolean isGzip;
    private final OvaChecksums checksums = new OvaChecksums();
    private final Set<String> members = new HashSet<>();
    private final Set<String> duplicates = new HashSet<>();

    private InputStream source;
    private TarArchiveInputStream tar;
    private boolean isFirstPass = true;

    /** The member at the cursor, if it has not been read. */
    private @Nullable TarArchiveEntry unread;

    private boolean isAtEnd;
    private String descriptorName = "";
    private byte @Nullable [] descriptor;

    /**
     * @param start the first bytes, for which {@link #isTar} holds
     * @param all the archive from its first byte; used only for a pipe
     * @param file null for a pipe
     */
    OvaArchive(byte[] start, InputStream all, @Nullable Path file) throws IOException {
        this.file = file;
        this.isGzip = isGzip(start);
        this.source = decompressed(file == null ? all : Files.newInputStream(file), isGzip);
        this.tar = tar(source);
    }

    /** Whether these are the first bytes of a tar archive, possibly compressed with gzip. */
    static boolean isTar(byte[] start) {
        try (InputStream in = decompressed(new ByteArrayInputStream(start), isGzip(start))) {
            return ImageKind.of(in.readNBytes(VhdFooter.BYTES), new byte[0]) == ImageKind.TAR;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether a tar archive with these first bytes can be imported from a pipe. */
    static boolean startsWithDescriptor(byte[] start) {
        try (var archive = new OvaArchive(start, new ByteArrayInputStream(start), null)) {
            return archive.readDescriptor() != null;
        } catch (IOException e) {
            return false;
        }
    }

    static boolean isGzip(byte[] start) {
        return ImageKind.of(start, new byte[0]) == ImageKind.GZIP;
    }

    private static InputStream decompressed(InputStream in, boolean isGzip) throws IOException {
        return isGzip ? new GZIPInputStream(in, BUFFER_BYTES) : in;
    }

    private static TarArchiveInputStream tar(InputStream in) {
        return new TarArchiveInputStream(in, StandardCharsets.UTF_8.name());
    }

    /**
     * Indexes a file, or reads a pipe up to the descriptor.
     *
     * @return null if there is no descriptor, or in a pipe none before the first other file
     */
    byte @Nullable [] readDescriptor() throws IOException {
        if (file != null) {
            readToEnd();
        } else {
            while (descriptor == null && !isAtEnd && (unread == null || isCertificate(unread))) {
                advance();
            }
        }
        return descriptor;
    }

    private static boolean isCertificate(TarArchiveEntry entry) {
        return entry.getName().toLowerCase(Locale.ROOT).endsWith(".cert");
    }

    OvaChecksums checksums() {
        return checksums;
    }

    /** The member that the descriptor refers to with this relative URL. */
    String resolve(String reference) {
        return sibling(descriptorName, reference);
    }

    /** Resolves a name that a member mentions, relative to that member's directory. */
    static String sibling(String member, String reference) {
        return member.substring(0, member.lastIndexOf('/') + 1) + canonical(reference);
    }

    /** Exporters disagree on percent-encoding and Unicode normalization, so both are undone. */
    private static String canonical(String name) {
        String decoded;
        try {
            decoded = URLDecoder.decode(name.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            decoded = name;
        }
        return Normalizer.normalize(decoded.replaceFirst("^(\\./)++", ""), Normalizer.Form.NFC);
    }

    /** Whether it is known that the archive has none of these members. */
    boolean lacks(Set<String> names) {
        return !isFirstPass && names.stream().noneMatch(members::contains);
    }

    /** The names of all members; in a pipe, of those up to and including the next one. */
    Set<String> knownMembers() throws IOException {
        while (isFirstPass && unread == null && !isAtEnd) {
            advance();
        }
        return Collections.unmodifiableSet(members);
    }

    /**
     * Moves to the first of these members, and returns its name. {@link #read} then reads it.
     *
     * @throws OvaException if there is none, or it is a link
     */
    String moveTo(Set<String> names) throws IOException {
        while (unread == null || !names.contains(canonical(unread.getName()))) {
            if (!isAtEnd) {
                advance();
            } else if (file != null && !lacks(names)) {
                rewind(file);
            } else {
                throw missing(names);
            }
        }
        TarArchiveEntry entry = unread;
        unread = null;
        if (entry.isLink() || entry.isSymbolicLink()) {
            throw new OvaException(
                    entry.getName() + " is a link",
                    "pack the OVA again with 'tar --dereference --hard-dereference'");
        }
        return canonical(entry.getName());
    }

    OvaException missing(Set<String> names) {
        String name = names.stream().sorted().findFirst().orElseThrow();
        return file == null && names.stream().anyMatch(members::contains)
                ? new OvaException(
                        name + " is out of order for reading from a pipe",
                        "write the OVA to a file, and import that")
                : new OvaException(
                        "the descriptor refers to " + name + ", which is not in the archive",
                        "download the OVA again, or export it with all its files included");
    }

    /** Reads from the current member; -1 at its end. */
    int read(byte[] target, int offset, int length) throws IOException {
        return tar.read(target, offset, length);
    }

    /**
     * Verifies all members that were read. A pipe is read to its end first, because the manifest
     * may be last.
     */
    void verify() throws IOException {
        readToEnd();
        for (String name : duplicates) {
            if (checksums.wasRead(name)) {
                throw new OvaException(
                        "it has several members named " + name,
                        "unpack it with 'tar -xf', and pack it again");
            }
        }
        checksums.verify();
    }

    private void readToEnd() throws IOException {
        if (isFirstPass) {
            while (!isAtEnd) {
                advance();
            }
            source.transferTo(OutputStream.nullOutputStream()); // gzip checks its CRC at the end
            isFirstPass = false;
        }
    }

    private void rewind(Path archive) throws IOException {
        source.close();
        source = decompressed(Files.newInputStream(archive), isGzip);
        tar = tar(source);
        isAtEnd = false;
    }

    /** Moves by one tar entry, and takes in a descriptor or manifest on the first pass. */
    private void advance() throws IOException {
        if (file != null && !isGzip && tar.getCurrentEntry() != null) {
            tar.skip(Long.MAX_VALUE); // seeks, whereas getNextEntry would read
        }
        unread = null;
        TarArchiveEntry entry = tar.getNextEntry();
        if (entry == null) {
            isAtEnd = true;
            return;
        }
        if (!entry.isCheckSumOK()) {
            throw OvaException.damaged("a tar header is damaged");
        }
        String name = canonical(entry.getName());
        // macOS stores the extended attributes of NAME as ._NAME.
        if (entry.isDirectory() || name.startsWith("._", name.lastIndexOf('/') + 1)) {
            return;
        }
        if (!isFirstPass || !index(name, entry)) {
            unread = entry;
        }
    }

    /** Returns whether the member was consumed. */
    private boolean index(String name, TarArchiveEntry entry) throws IOException {
        if (!members.add(name)) {
            duplicates.add(name);
        }
        String lowerCase = name.toLowerCase(Locale.ROOT);
        if (descriptor == null && lowerCase.endsWith(".ovf")) {
            descriptorName = name;
            descriptor = text(entry);
            checksums.add(name, descriptor);
            return true;
        }
        if (lowerCase.endsWith(".mf")) {
            checksums.addManifest(name, text(entry));
            return true;
        }
        if (members.size() > MEMBERS_MAX) {
            throw OvaException.needsUnpacking("it has more than " + MEMBERS_MAX + " members");
        }
        return false;
    }

    private byte[] text(TarArchiveEntry entry) throws IOException {
        if (entry.getRealSize() > TEXT_BYTES_MAX) {
            throw OvaException.needsUnpacking(entry.getName() + " is larger than 16 MiB");
        }
        return tar.readAllBytes();
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            source.close();
        }
    }
}
