package io.ashlar.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.FakeCluster;
import io.ashlar.common.data.Payload;
import io.ashlar.common.stream.StreamHeader;
import io.ashlar.common.stream.StreamWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A dry run refuses the files that an import refuses. */
@Tag("interfaces")
@Tag("needs.qemu-utils")
class ImportDryRunIT {
    @TempDir private Path files;
    private FakeCluster cluster;
    private final byte[] disk = new byte[1 << 20];

    /** The disk compresses to half its size. */
    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster();
        var random = new SplittableRandom(1);
        for (int i = 0; i < disk.length; i++) {
            disk[i] = (byte) random.nextInt(16);
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void readsAStream() throws IOException {
        byte[] whole = stream();
        assertOnlyWholePasses("a.ash", whole, Arrays.copyOf(whole, whole.length / 2));
        assertOnlyWholePasses("a.ash", whole, damaged(whole));
        assertOnlyWholePasses("a.ash", whole, Arrays.copyOf(whole, whole.length + 1));
    }

    @ParameterizedTest
    @CsvSource({"vmdk, subformat=streamOptimized", "qcow2, compression_type=zlib"})
    void decompressesAnImage(String format, String option) throws Exception {
        String raw = Files.write(files.resolve("disk"), disk).toString();
        Path image = files.resolve("a." + format);
        Process qemu =
                new ProcessBuilder(
                                "qemu-img",
                                "convert",
                                "-c",
                                "-f",
                                "raw",
                                "-O",
                                format,
                                "-o",
                                option,
                                raw,
                                image.toString())
                        .start();
        assertThat(qemu.waitFor()).isZero();
        byte[] whole = Files.readAllBytes(image);
        byte[] damaged = damaged(whole);
        if (format.equals("qcow2")) {
            // There is no checksum, so give the first compressed cluster an invalid block type.
            damaged[5 << 16] = -1;
        }
        assertOnlyWholePasses("a." + format, whole, damaged);
    }

    @Test
    void readsTheDisksOfAnOva() throws Exception {
        String descriptor =
                TestOva.descriptor(TestOva.file(1, "a.vmdk", ""), TestOva.disk(1, disk.length));
        TestOva ova = new TestOva().add("vm.ovf", descriptor).add("a.vmdk", TestOva.vmdk(disk));
        byte[] whole = ova.tar();
        assertOnlyWholePasses("a.ova", whole, damaged(whole));
        whole = ova.addManifest().tar();
        assertOnlyWholePasses(
                "a.ova", whole, ova.add("a.vmdk", TestOva.vmdk(new byte[disk.length])).tar());
    }

    @Test
    void saysThatAPipeIsNotRead() throws IOException {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(stream()));
        try {
            assertThat(cluster.ashlar("volume", "import", "-", "v", "--dry-run")).isZero();
        } finally {
            System.setIn(before);
        }
        assertThat(cluster.err.toString()).contains("checks only the beginning of a pipe");
    }

    private byte[] stream() throws IOException {
        var snapshot = new StreamHeader.Snapshot(new UUID(1, 2), "monday");
        var header =
                new StreamHeader(
                        new UUID(1, 1), 0, disk.length, 512, "db", snapshot, Optional.empty());
        var bytes = new ByteArrayOutputStream();
        StreamWriter writer = StreamWriter.begin(bytes, header);
        writer.data(0, Payload.of(disk));
        writer.end();
        return bytes.toByteArray();
    }

    private static byte[] damaged(byte[] whole) {
        byte[] damaged = whole.clone();
        damaged[whole.length / 2] ^= 1;
        return damaged;
    }

    private void assertOnlyWholePasses(String name, byte[] whole, byte[] damaged)
            throws IOException {
        cluster.changes.clear();
        String file = Files.write(files.resolve(name), whole).toString();
        assertThat(cluster.ashlar("volume", "import", file, "v", "--dry-run"))
                .as(cluster.err.toString())
                .isZero();
        Files.write(files.resolve(name), damaged);
        assertThat(cluster.ashlar("volume", "import", file, "v", "--dry-run"))
                .as("the dry run")
                .isEqualTo(1);
        assertThat(cluster.err.toString()).contains("is refused").doesNotContain("--resume");
        assertThat(cluster.changes).allMatch(change -> change.contains("dryRun=true"));
        assertThat(cluster.ashlar("volume", "import", file, "v")).as("the import").isEqualTo(1);
    }
}
