package io.ashlar.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cli.FakeCluster;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.data.Payload;
import io.ashlar.common.stream.StreamHeader;
import io.ashlar.common.stream.StreamWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** A volume that was imported is what was sent, or the import fails. */
class ImportTest {
    private static final int MIB = 1 << 20;

    @TempDir private Path files;
    private FakeCluster cluster;
    private final byte[] disk = new byte[3 * MIB];

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster();
        new SplittableRandom(1).nextBytes(disk);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private int pipe(byte[] bytes, String... arguments) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(bytes));
        try {
            return cluster.ashlar(arguments);
        } finally {
            System.setIn(before);
        }
    }

    private boolean isFinished() {
        return cluster.changes.stream().anyMatch(change -> change.contains("/import/finish"));
    }

    /** Protects who copies a disk over a network: half of it is no disk. */
    @Test
    void aPipeThatBreaksOffIsNotTakenForWhole() {
        String[] wanted = {"volume", "import", "-", "v", "--size", "4MiB"};
        assertThat(pipe(disk, wanted)).isEqualTo(1);
        assertThat(cluster.err.toString())
                .contains("after 3145728 bytes", "4194304", "--zero-rest", "--resume");
        assertThat(isFinished()).isFalse();

        String[] short_ = Arrays.copyOf(wanted, wanted.length + 1);
        short_[wanted.length] = "--zero-rest";
        assertThat(pipe(disk, short_)).isZero();
        assertThat(isFinished()).isTrue();
        assertThat(cluster.imported).isEqualTo(Arrays.copyOf(disk, 4 * MIB));
    }

    /** Protects the copy of a volume that holds an OVA. */
    @Test
    void aPipeWithASizeIsNotUnpackedAsAnOvaUnlessAsked() throws IOException {
        byte[] inner = Arrays.copyOf(disk, MIB);
        String descriptor = TestOva.descriptor(TestOva.file(1, "a.vmdk", ""), TestOva.disk(1, MIB));
        byte[] ova =
                new TestOva().add("vm.ovf", descriptor).add("a.vmdk", TestOva.vmdk(inner)).tar();
        byte[] holder = Arrays.copyOf(ova, 2 * MIB);
        assertThat(pipe(holder, "volume", "import", "-", "v", "--size", "2MiB")).isEqualTo(1);
        assertThat(cluster.err.toString()).contains("--format ova", "--format raw");
        assertThat(cluster.changes).isEmpty();

        assertThat(pipe(holder, "volume", "import", "-", "v", "--size=2MiB", "--format=raw"))
                .isZero();
        assertThat(cluster.imported).isEqualTo(holder);
        assertThat(pipe(ova, "volume", "import", "-", "v", "--size=2MiB", "--format=ova")).isZero();
        assertThat(cluster.imported).isEqualTo(Arrays.copyOf(inner, 2 * MIB));
    }

    /** Protects who mistypes what fills the pipe: no volume is made for nothing. */
    @Test
    void aPipeThatEndsAtOnceMakesNoVolume() {
        assertThat(pipe(new byte[0], "volume", "import", "-", "v", "--size", "4MiB")).isEqualTo(1);
        assertThat(cluster.changes).isEmpty();
    }

    /** Protects what is to be secret on disks, and who cannot or need not have it so. */
    @Test
    void whetherTheVolumeIsEncryptedIsSaidAsItWasMeant() throws IOException {
        String file = Files.write(files.resolve("disk.img"), disk).toString();
        assertThat(cluster.ashlar("volume", "import", file, "v", "--encrypted")).isZero();
        assertThat(cluster.changes.getFirst()).contains("\"encrypted\":true");
        cluster.changes.clear();
        assertThat(cluster.ashlar("volume", "import", file, "v", "--no-encrypted")).isZero();
        assertThat(cluster.changes.getFirst()).contains("\"encrypted\":false");
    }

    /** Protects from a volume of two halves: another file of the same size does not go on. */
    @Test
    void anotherFileIsAnotherStream() throws IOException {
        Path file = Files.write(files.resolve("disk.img"), disk);
        assertThat(cluster.ashlar("volume", "import", file.toString(), "v")).isZero();
        cluster.ashlar("volume", "import", file.toString(), "v", "--resume");
        disk[0]++;
        Files.write(file, disk);
        cluster.ashlar("volume", "import", file.toString(), "v", "--resume");
        List<String> streams =
                cluster.changes.stream()
                        .filter(change -> change.startsWith("POST /v1/volumes/v/import "))
                        .map(change -> change.replaceAll(".*\"stream\":\"([^\"]*)\".*", "$1"))
                        .toList();
        assertThat(streams.get(1)).isEqualTo(streams.get(0));
        assertThat(streams.get(2)).isNotEqualTo(streams.get(0));
    }

    /** Protects what is zeros now from what an interrupted import wrote there. */
    @Test
    void whatGoesOnWritesZerosToo() throws IOException {
        Arrays.fill(disk, 2 * MIB, 3 * MIB, (byte) 0);
        Path file = Files.write(files.resolve("disk.img"), disk);
        cluster.importedBytes = MIB;
        cluster.imported = new byte[3 * MIB];
        System.arraycopy(disk, 0, cluster.imported, 0, MIB);
        Arrays.fill(cluster.imported, MIB, 3 * MIB, (byte) 7);
        assertThat(cluster.ashlar("volume", "import", file.toString(), "v", "--resume")).isZero();
        assertThat(cluster.imported).isEqualTo(disk);
    }

    /** Protects the data around holes, wherever those begin and end, also on a resume. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void aFileWithHolesIsImportedWhole(int seed) throws IOException {
        var random = new SplittableRandom(seed);
        Path file = files.resolve("disk.img");
        try (var out = new RandomAccessFile(file.toFile(), "rw")) {
            out.setLength(12 * MIB - 512 * random.nextInt(8));
            for (int i = 0; i < seed; i++) {
                int length = 1 + random.nextInt(random.nextBoolean() ? 5000 : 2 * MIB);
                out.seek(i == 4 ? out.length() - length : random.nextLong(out.length() - length));
                out.write(disk, i, length);
            }
        }
        byte[] expected = Arrays.copyOf(Files.readAllBytes(file), 12 * MIB);
        assertThat(cluster.ashlar("volume", "import", file.toString(), "v")).isZero();
        assertThat(Arrays.mismatch(cluster.imported, expected)).isEqualTo(-1);

        cluster.importedBytes = 4096L * random.nextInt(3000);
        Arrays.fill(cluster.imported, (int) cluster.importedBytes, 12 * MIB, (byte) 0);
        assertThat(cluster.ashlar("volume", "import", file.toString(), "v", "--resume")).isZero();
        assertThat(Arrays.mismatch(cluster.imported, expected)).isEqualTo(-1);
    }

    /** Protects the import of a thin image: its time follows its data, not its size. */
    @Test
    void holesAreNotRead() throws IOException {
        Path file = files.resolve("disk.img");
        try (var out = new RandomAccessFile(file.toFile(), "rw")) {
            out.setLength(256 * MIB);
            out.seek(100 * MIB);
            out.write(disk);
        }
        long before = bytesReadByThisThread();
        assertThat(cluster.ashlar("volume", "import", file.toString(), "v")).isZero();
        assertThat(bytesReadByThisThread() - before).isBetween(3L * MIB, 64L * MIB);

        cluster.importedBytes = 101 * MIB;
        cluster.imported[200 * MIB] = 7;
        assertThat(cluster.ashlar("volume", "import", file.toString(), "v", "--resume")).isZero();
        assertThat(cluster.imported[200 * MIB]).as("a resume writes no holes").isEqualTo((byte) 7);
    }

    /** Protects the import of a fragmented image, and later copies of its volume. */
    @Test
    void longRunsOfZerosAreNotSent() throws IOException {
        Arrays.fill(disk, 4096, MIB - 4096, (byte) 0);
        Path file = Files.write(files.resolve("disk.img"), disk);
        cluster.onImportBegun = () -> cluster.imported[MIB / 2] = 7;
        assertThat(cluster.ashlar("volume", "import", file.toString(), "v")).isZero();
        disk[MIB / 2] = 7;
        assertThat(Arrays.mismatch(cluster.imported, disk)).isEqualTo(-1);
    }

    private static long bytesReadByThisThread() throws IOException {
        return Long.parseLong(
                Files.readAllLines(Path.of("/proc/thread-self/io"))
                        .getFirst()
                        .substring("rchar: ".length()));
    }

    private Path increment() throws IOException {
        Path file = files.resolve("tuesday.ash");
        try (OutputStream out = Files.newOutputStream(file)) {
            StreamWriter writer =
                    StreamWriter.begin(
                            out,
                            new StreamHeader(
                                    new UUID(1, 1),
                                    0,
                                    4 * MIB,
                                    512,
                                    "db",
                                    new StreamHeader.Snapshot(new UUID(1, 3), "tuesday"),
                                    Optional.of(
                                            new StreamHeader.Snapshot(new UUID(1, 2), "monday"))));
            writer.data(MIB, Payload.of(Arrays.copyOf(disk, 4096)));
            writer.end();
        }
        return file;
    }

    /** Protects running hosts: they get errors as long as an import takes. */
    @Test
    void anIncrementAsksBeforeItKeepsHostsOut() throws IOException {
        String file = increment().toString();
        String volume = "{\"name\": \"v\", \"bytes\": 4194304, \"mappings\": [%s]}";
        cluster.volumes.put(
                "v", volume.formatted("{\"host\": \"iqn.x:h\", \"volume\": \"v\", \"lun\": 1}"));
        assertThat(cluster.ashlar("volume", "import", file, "v")).isEqualTo(1);
        assertThat(cluster.err.toString()).contains("hosts of volume v (iqn.x:h)", "--yes");
        assertThat(cluster.changes).isEmpty();
        assertThat(cluster.ashlar("volume", "import", file, "v", "--dry-run")).isZero();
        assertThat(cluster.out.toString()).contains("nothing was changed", "keep hosts from");
        assertThat(cluster.changes).allMatch(change -> change.contains("dryRun=true"));
        assertThat(cluster.ashlar("volume", "import", file, "v", "--yes")).isZero();
        assertThat(isFinished()).isTrue();

        cluster.volumes.put("v", volume.formatted(""));
        assertThat(cluster.ashlar("volume", "import", file, "v")).as("nobody sees it").isZero();
    }

    /** Protects what has taken hours to come, and volumes that were made for it. */
    @Test
    void givingUpAsksAndTellsWhatGoes() {
        cluster.volumes.put("v", "{\"name\": \"v\", \"bytes\": 4194304, \"imported\": 3145728}");
        assertThat(cluster.ashlar("volume", "import", "--cancel", "v")).isEqualTo(1);
        assertThat(cluster.err.toString()).contains("3 MiB of 4 MiB", "delete the volume");
        assertThat(cluster.changes).isEmpty();
        assertThat(cluster.ashlar("volume", "import", "--cancel", "v", "--yes")).isZero();
        assertThat(cluster.changes).hasSize(1);
        cluster.volumes.put("v", "{\"name\": \"v\", \"bytes\": 4194304}");
        assertThat(cluster.ashlar("volume", "import", "--cancel", "v", "--yes")).isEqualTo(1);
        assertThat(cluster.err.toString()).contains("nothing is being imported");
    }

    /** Protects from volumes that no host can read, since an image was taken for a disk. */
    @Test
    void whatIsPackedIsNotTakenForADisk() throws IOException {
        Map<String, String> packed =
                Map.of(
                        "\u001F\u008B\b",
                        "gzip -dc",
                        "\u00FD7zXZ\0",
                        "xz -dc",
                        "(\u00B5/\u00FD",
                        "zstd -dc");
        for (Map.Entry<String, String> each : packed.entrySet()) {
            byte[] sign = each.getKey().getBytes(StandardCharsets.ISO_8859_1);
            System.arraycopy(sign, 0, disk, 0, sign.length);
            String file = Files.write(files.resolve("disk"), disk).toString();
            assertThat(cluster.ashlar("volume", "import", file, "v")).isEqualTo(1);
            assertThat(cluster.err.toString()).contains(each.getValue() + " " + file + " | ashlar");
        }
        assertThat(cluster.changes).isEmpty();
        String file = files.resolve("disk").toString();
        assertThat(cluster.ashlar("volume", "import", file, "v", "--format", "raw")).isZero();
        assertThat(cluster.imported).isEqualTo(disk);
    }

    private static ImageKind kind(byte[] start) {
        return ImageKind.of(start, new byte[0]);
    }

    /** Protects from a volume that holds the description of a disk, however that was saved. */
    @Test
    void descriptorsAreToldInEveryEncoding() {
        String vmdk = "# Disk DescriptorFile\r\nversion=1\r\n";
        String ovf = "<?xml version='1.0'?>\n<!-- a machine -->\n<ovf:Envelope xmlns:ovf='x'>";
        for (var charset :
                List.of(
                        StandardCharsets.UTF_8,
                        StandardCharsets.UTF_16LE,
                        StandardCharsets.UTF_16BE)) {
            assertThat(kind(("\uFEFF" + vmdk).getBytes(charset))).isEqualTo(ImageKind.VMDK);
            assertThat(kind(("\uFEFF" + ovf).getBytes(charset))).isEqualTo(ImageKind.OVF);
        }
        assertThat(kind(ovf.getBytes(StandardCharsets.UTF_8))).isEqualTo(ImageKind.OVF);
    }

    /** Protects from images of other kinds in the same way. */
    @Test
    void imagesAreTold() {
        byte[] vdi = new byte[512];
        System.arraycopy(new byte[] {0x7F, 0x10, (byte) 0xDA, (byte) 0xBE}, 0, vdi, 0x40, 4);
        assertThat(kind(vdi)).isEqualTo(ImageKind.VDI);
        assertThat(kind(new byte[] {'Q', 'F', 'I', (byte) 0xFB, 0, 0, 0, 3}))
                .isEqualTo(ImageKind.QCOW2);
        assertThat(kind("KDMV".getBytes(StandardCharsets.US_ASCII))).isEqualTo(ImageKind.VMDK);
        assertThat(kind("# Disk DescriptorFile\n".getBytes(StandardCharsets.US_ASCII)))
                .isEqualTo(ImageKind.VMDK);
        assertThat(kind("vhdxfile".getBytes(StandardCharsets.US_ASCII))).isEqualTo(ImageKind.VHDX);
        assertThat(kind(new byte[512])).isNull();
        assertThat(kind(new byte[0])).isNull();
    }

    /** Protects this machine's files: an image may have been written by whoever has the volume. */
    @Test
    void anImageThatNamesOtherFilesIsRefused() {
        JsonMapper mapper = JsonMapper.builder().build();
        Path image = Path.of("disk.qcow2");
        assertThat(QemuImg.diskBytes(image, "vmdk", mapper.readTree("{\"virtual-size\": 4096}")))
                .isEqualTo(4096);
        for (String other :
                List.of(
                        "\"backing-filename\": \"/etc/shadow\"",
                        "\"format-specific\": {\"data\": {\"data-file\": \"/etc/shadow\"}}",
                        "\"format-specific\": {\"data\": {\"extents\": [{\"filename\":"
                                + " \"/etc/shadow\"}]}}")) {
            assertThatThrownBy(() ->
                            QemuImg.diskBytes(image, "vmdk", mapper.readTree("{" + other + "}")))
                    .isInstanceOf(CliException.class)
                    .hasMessageContaining("/etc/shadow");
        }
    }

    /** Protects who names a pipe or a device: they have no size that a file would tell. */
    @Test
    void whatIsNoFileHasNoSize() throws IOException {
        assertThat(RawSource.bytesOf(Path.of("/dev/null"))).isEqualTo(RawSource.UNKNOWN);
        assertThat(cluster.ashlar("volume", "import", files.toString(), "v")).isEqualTo(1);
        assertThat(cluster.err.toString()).contains("is a directory");
    }
}
