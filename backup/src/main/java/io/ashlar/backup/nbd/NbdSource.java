package io.ashlar.backup.nbd;

import static io.ashlar.backup.nbd.NbdConnection.ALIGNMENT;

import io.ashlar.backup.store.StorageException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The image that a live import reads. NBD has no image identifier, so it is identified by the
 * export's name, which distinguishes clones, and a digest of samples, which detects a reused name.
 *
 * @param url the export's, with the digest as its fragment. Releases up to 0.7 ignore the fragment,
 *     and their imports have none.
 */
public record NbdSource(String url, long bytes) {
    /** A change of the samples needs another prefix, since imports outlast upgrades. */
    private static final String FRAGMENT = "#samples1=";

    private static final int EVEN_SAMPLES = 32;
    private static final int DIGEST_BYTES = 16;

    private static final class MismatchException extends IOException {
        MismatchException() {
            super("it has another image than at the start of the import, or the image has changed");
        }
    }

    /** Checks that an export is read-only, accepts several clients and can be recognized. */
    public static NbdSource probe(String url) {
        NbdAddress address = NbdAddress.parse(url);
        try (NbdConnection first = NbdConnection.open(address)) {
            if (!first.isReadOnly()) {
                throw StorageException.invalid(
                        address + " is writable, so it could change during the import",
                        "serve it with --read-only");
            }
            try {
                NbdConnection.open(address).close();
            } catch (IOException _) {
                throw StorageException.invalid(
                        address + " accepts only one connection",
                        "serve it with --persistent --shared 0");
            }
            if (address.export().isEmpty() || servesAnyName(address)) {
                throw StorageException.invalid(
                        address
                                + " has no name of its own, so another image on its port could be taken for it",
                        "serve it with "
                                + NbdAddress.SERVER_COMMAND
                                + ", with another name for each image, and give nbd://HOST/NAME");
            }
            String bound = url.replaceFirst("#.*", "") + FRAGMENT + digest(first);
            NbdAddress.parse(bound); // it may have become too long
            return new NbdSource(bound, first.bytes());
        } catch (IOException | BufferUnderflowException e) {
            throw failure(address, e);
        }
    }

    private static boolean servesAnyName(NbdAddress address) throws IOException {
        var absent = new NbdAddress(address.host(), address.port(), address.export() + ".absent");
        try {
            NbdConnection.open(absent).close();
            return true;
        } catch (NbdConnection.RefusedException _) {
            return false;
        }
    }

    NbdAddress address() {
        return NbdAddress.parse(url);
    }

    /** Opens a connection, if the server still has this image. */
    NbdConnection connect() throws IOException {
        NbdConnection connection = NbdConnection.open(address());
        try {
            check(connection);
            return connection;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Throws unless the connection reads this image, with unchanged samples. */
    void check(NbdConnection connection) throws IOException {
        if (!connection.isReadOnly()) {
            throw new IOException("the export is writable");
        }
        if (connection.bytes() != bytes
                || (url.contains(FRAGMENT) && !url.endsWith(FRAGMENT + digest(connection)))) {
            throw new MismatchException();
        }
    }

    private static String digest(NbdConnection connection) throws IOException {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        for (long unit : sampledUnits(Math.ceilDiv(connection.bytes(), ALIGNMENT))) {
            long offset = unit * ALIGNMENT;
            digest.update(
                    connection.read(
                            offset, (int) Math.min(ALIGNMENT, connection.bytes() - offset)));
        }
        return HexFormat.of().formatHex(digest.digest(), 0, DIGEST_BYTES);
    }

    /**
     * Both ends, which have the partition tables; the powers of two, where partitions tend to begin
     * and a sparse disk has its data; and evenly spaced units.
     */
    private static SortedSet<Long> sampledUnits(long units) {
        SortedSet<Long> sampled = new TreeSet<>();
        for (long unit = 1; unit < units; unit *= 2) {
            sampled.add(unit);
        }
        for (int i = 0; i <= EVEN_SAMPLES && units > 0; i++) {
            sampled.add((units - 1) * i / EVEN_SAMPLES);
        }
        return sampled;
    }

    static StorageException failure(NbdAddress address, Exception e) {
        String reason =
                e instanceof IOException io && io.getMessage() != null
                        ? io.getMessage()
                        : e.getClass().getSimpleName();
        String remedy =
                e instanceof MismatchException
                        ? "if it is another image, serve the import's own, but if that one was written to, the volume may have mixed data: save what hosts have written to it, delete it, and import it again"
                        : "serve the import's image there, unchanged, with "
                                + NbdAddress.SERVER_COMMAND;
        return StorageException.unavailable("cannot read " + address + ": " + reason, remedy);
    }
}
