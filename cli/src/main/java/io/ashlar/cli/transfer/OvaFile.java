package io.ashlar.cli.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The stored bytes of a file that an OVF descriptor refers to: one member, or its chunks {@code
 * NAME.000000000}, {@code NAME.000000001} and so on. Computes their checksums as it is read.
 */
final class OvaFile extends InputStream {
    private final OvaArchive archive;
    private final String name;
    private final long declaredBytes;
    private final boolean isChunked;
    private final boolean isPipe;
    private final List<String> members = new ArrayList<>();
    private final OvaChecksums.Digests whole;
    private OvaChecksums.Digests current;
    private long bytes;
    private boolean isAtEnd;
    private boolean needsConfirmedLength;

    /**
     * @param first the one of {@link #firstMembers} at which the archive's cursor is
     */
    OvaFile(OvaArchive archive, OvfDescriptor.File file, String first, boolean isPipe) {
        this.archive = archive;
        this.name = archive.resolve(file.href());
        this.declaredBytes = file.bytes();
        this.isChunked = !first.equals(name);
        this.isPipe = isPipe;
        this.whole = archive.checksums().begin(name, isPipe);
        this.current = isChunked ? archive.checksums().begin(first, isPipe) : whole;
        members.add(first);
    }

    /** The names that the file's first member can have. */
    static Set<String> firstMembers(OvaArchive archive, OvfDescriptor.File file) {
        String name = archive.resolve(file.href());
        return Set.of(name, chunk(name, 0));
    }

    private static String chunk(String name, int index) {
        return String.format(Locale.ROOT, "%s.%09d", name, index);
    }

    String name() {
        return name;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        while (!isAtEnd) {
            int count = archive.read(target, offset, length);
            if (count >= 0) {
                current.update(target, offset, count);
                if (isChunked) {
                    whole.update(target, offset, count);
                }
                bytes += count;
                return count;
            }
            endMember();
        }
        return -1;
    }

    private void endMember() throws IOException {
        OvaChecksums checksums = archive.checksums();
        current.finish();
        String next = chunk(name, members.size());
        if (!isChunked) {
            isAtEnd = true;
        } else if (checksums.isListed(next) || hasChunkFrom(next)) {
            members.add(archive.moveTo(Set.of(next)));
            current = checksums.begin(next, isPipe);
        } else {
            whole.finish();
            isAtEnd = true;
        }
        checksums.verify();
    }

    /** A later chunk counts too, so that a gap is reported as such. */
    private boolean hasChunkFrom(String next) throws IOException {
        Set<String> known = archive.knownMembers();
        Pattern chunk = Pattern.compile(Pattern.quote(name) + "\\.[0-9]{9}");
        return known.contains(next)
                || known.stream()
                        .anyMatch(
                                each -> each.compareTo(next) > 0 && chunk.matcher(each).matches());
    }

    /** Makes {@link #checkComplete} fail unless a checksum or the declared size matches. */
    void requireConfirmedLength() {
        needsConfirmedLength = true;
    }

    /**
     * Checks that the file was complete. Call it after {@link OvaArchive#verify}.
     *
     * @return whether the manifest has vouched for all of it
     */
    boolean checkComplete() throws OvaException {
        OvaChecksums checksums = archive.checksums();
        Set<String> next = Set.of(chunk(name, members.size()));
        if (isChunked && (!archive.lacks(next) || next.stream().anyMatch(checksums::isListed))) {
            throw archive.missing(next);
        }
        // A descriptor that was edited by hand often has a stale size.
        if (checksums.covers(name)) {
            return true;
        }
        if (bytes < declaredBytes) {
            throw OvaException.damaged(
                    "%s has %s bytes, and the descriptor says %s"
                            .formatted(name, bytes, declaredBytes));
        }
        boolean isCovered = members.stream().allMatch(checksums::covers);
        if (needsConfirmedLength && !isCovered && (declaredBytes == 0 || bytes != declaredBytes)) {
            throw OvaException.damaged(
                    name
                            + " is shorter than the disk's capacity, and neither a checksum nor ovf:size confirms that it is whole");
        }
        return isCovered;
    }
}
