package io.ashlar.benchmarks.features;

import io.ashlar.benchmarks.peers.Initiator;
import io.ashlar.benchmarks.tools.BenchmarkException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * The data that is moved, as an image and as a volume, each created when it is first needed. Each
 * feature leaves the volume with the same contents, or deletes it.
 */
final class Subject {
    enum Kind {
        /** Incompressible, and written in order. */
        FRESH,
        /** In the volume, each 4 KiB block is overwritten once, in random order. */
        AGED,
        /** Only every eighth MiB has data. */
        SPARSE
    }

    private static final int MEBIBYTE = 1 << 20;
    private static final int SPARSE_STRIDE = 8;

    final Rig rig;
    final String name;
    final int mebibytes;
    final Results results;
    private final Kind kind;
    private final boolean isVerified;
    private boolean hasVolume;
    private boolean isAged;
    private int names;

    /**
     * @param isVerified whether each copy is compared with the image; not for aged data
     */
    Subject(Rig rig, String name, int mebibytes, Kind kind, boolean isVerified) {
        this.rig = rig;
        this.name = name;
        this.mebibytes = mebibytes;
        this.kind = kind;
        this.isVerified = isVerified;
        this.results = new Results(mebibytes);
    }

    long dataBytes() {
        return (long) MEBIBYTE
                * (kind == Kind.SPARSE ? Math.ceilDiv(mebibytes, SPARSE_STRIDE) : mebibytes);
    }

    String newName() {
        return name + "-" + ++names;
    }

    /** A raw image, which is in the page cache if it fits. */
    Path image() {
        Path image = rig.file(name + ".raw");
        if (!Files.exists(image)) {
            write(image);
        }
        return image;
    }

    private void write(Path image) {
        var random = new SplittableRandom(1);
        var piece = ByteBuffer.allocateDirect(MEBIBYTE);
        try (var file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength((long) mebibytes * MEBIBYTE);
            for (long at = 0; at < mebibytes; at += kind == Kind.SPARSE ? SPARSE_STRIDE : 1) {
                for (piece.clear(); piece.hasRemaining(); ) {
                    piece.putLong(random.nextLong());
                }
                for (piece.flip(); piece.hasRemaining(); ) {
                    file.getChannel().write(piece, at * MEBIBYTE + piece.position());
                }
            }
            file.getChannel().force(false);
        } catch (IOException e) {
            throw new BenchmarkException(image + " cannot be written: " + e.getMessage());
        }
    }

    /** The volume's name. The image is deleted, to save space. */
    String volume() {
        if (!hasVolume) {
            rig.cluster.create(name, mebibytes, Map.of());
            copyToLun(image(), name);
            hasVolume = true;
        }
        deleteImage();
        if (kind == Kind.AGED && !isAged) {
            new Initiator(rig.place, false).age(rig.cluster.volume(name).lun());
            isAged = true;
        }
        return name;
    }

    Results.Client copyToLun(Path image, String volume) {
        return rig.run(
                "qemu-img",
                "convert",
                "-n",
                "-W",
                "--target-is-zero",
                "-f",
                "raw",
                "-O",
                "raw",
                image,
                rig.url(volume));
    }

    void deleteImage() {
        rig.remove(rig.file(name + ".raw"));
    }

    void deleteVolume() {
        if (hasVolume) {
            Rig.delete(rig.cluster, name);
        }
        hasVolume = false;
        isAged = false;
    }

    /** Takes over a volume of this name that a feature has filled. */
    void adoptVolume() {
        verifyVolume(name);
        rig.cluster.request("PUT", "/v1/volumes/" + name + "/any-host", Map.of());
        hasVolume = true;
    }

    /** Times work on idle nodes, none of whose data is in the page cache. */
    void time(Row row, Supplier<Results.Client> work) {
        List<Long> nodes = prepare();
        results.time(row, nodes, work);
    }

    List<Long> prepare() {
        rig.settle();
        rig.cluster.evictPageCache();
        return rig.nodes();
    }

    void verifyVolume(String volume) {
        if (isVerified) {
            rig.cluster.request("PUT", "/v1/volumes/" + volume + "/any-host", Map.of());
            compare(rig.url(volume));
        }
    }

    void verifyAndDelete(String volume) {
        verifyVolume(volume);
        Rig.delete(rig.cluster, volume);
    }

    void verifyAndRemove(Path file) {
        if (isVerified) {
            compare(file.toString());
        }
        rig.remove(file);
    }

    private void compare(String copy) {
        rig.run("qemu-img", "compare", "-f", "raw", "-F", "raw", image(), copy);
    }
}
