package io.ashlar.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.FakeCluster;
import io.ashlar.common.data.Payload;
import io.ashlar.common.stream.StreamHeader;
import io.ashlar.common.stream.StreamWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The property that an image which is truncated, or has an overwritten sector, is either imported
 * with the right contents or refused. Sectors of the guest's data are overwritten only in formats
 * that have checksums. {@code -Dashlar.seed} and {@code -Dashlar.samples} choose other cases.
 */
@Tag("interfaces")
@Tag("needs.openssl")
@Tag("needs.qemu-utils")
class DamagedImagesIT {
    private static final long SEED = Long.getLong("ashlar.seed", 1);
    private static final int SAMPLES = Integer.getInteger("ashlar.samples", 4);
    private static final int SECTOR = 512;
    private static final int MIB = 1 << 20;

    private static final int VMDK_FLAGS = 8;
    private static final int VMDK_REDUNDANT_DIRECTORY = 48;
    private static final int VMDK_DIRECTORY = 56;
    private static final byte VMDK_WITHOUT_REDUNDANT_TABLES = 0b101;

    @TempDir private Path files;
    private FakeCluster cluster;
    private final Random random = new Random(SEED);
    private final byte[] disk = new byte[5 * MIB];
    private final Set<ByteBuffer> guestSectors = new HashSet<>();
    private final List<String> wrong = new ArrayList<>();

    /** The disk has a hole, and compresses to half its size. */
    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster();
        byte[] half = new byte[SECTOR / 2];
        for (int at = 0; at < disk.length; at += SECTOR) {
            if (at < MIB || at >= 4 * MIB) {
                random.nextBytes(half);
                System.arraycopy(half, 0, disk, at + half.length, half.length);
            }
            guestSectors.add(ByteBuffer.wrap(disk, at, SECTOR));
        }
        Files.write(files.resolve("disk"), disk);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a.qcow2 | qcow2",
                "a.qcow2 | qcow2 -o compat=0.10,cluster_size=4096",
                "a.qcow2 | qcow2 -o extended_l2=on",
                "a.qcow2 | qcow2 -o preallocation=metadata",
                "a.vmdk  | vmdk",
                "a.vmdk  | vmdk -o subformat=streamOptimized",
                "a.vmdk  | vmdk -o subformat=monolithicFlat",
                "a.vmdk  | vmdk -o subformat=twoGbMaxExtentSparse",
                "a.vhd   | vpc -o subformat=fixed,force_size=on",
                "a.vhd   | vpc -o subformat=dynamic,force_size=on",
                "a.vhdx  | vhdx -o block_size=1M",
                "a.vhdx  | vhdx -o block_size=1M,subformat=fixed",
                "a.vdi   | vdi",
                "a.vdi   | vdi -o static=on",
                "a.qed   | qed",
                "a.hds   | parallels"
            })
    void anImageIsRightOrRefused(String name, String format) throws Exception {
        shell("qemu-img convert -f raw -O " + format + " disk " + name);
        check(name, Integer.MAX_VALUE);
    }

    /** Compressed clusters have no checksum, so only the five clusters before them are damaged. */
    @Test
    void aCompressedQcow2IsRightOrRefused() throws Exception {
        shell("qemu-img convert -c -f raw -O qcow2 disk a.qcow2");
        check("a.qcow2", 5 << 16);
    }

    /** Unlike a conversion, a compressed write does not pad the file to a whole sector. */
    @ParameterizedTest
    @CsvSource({"zlib", "zstd"})
    void aQcow2MayEndWithItsCompressedData(String type) throws Exception {
        shell(
                """
                qemu-img create -q -f qcow2 -o compression_type=%s a.qcow2 5M
                head -c 1M disk > low; tail -c 1M disk > high
                qemu-io -c 'write -s low 0 1M' -c 'write -s high 4M 960k' a.qcow2
                tail -c 64K disk > last; qemu-io -c 'write -c -s last 5056k 64k' a.qcow2
                """
                        .formatted(type));
        Path image = files.resolve("a.qcow2");
        byte[] whole = Files.readAllBytes(image);
        int tail = whole.length % SECTOR;
        assertThat(tail).isPositive();
        assertThat(isImported("a.qcow2")).as(cluster.err.toString()).isTrue();
        assertThat(isRight()).isTrue();
        for (int cut : new int[] {1, 2, 5, 20, tail / 2, tail - 1, tail, tail + 1}) {
            Files.write(image, Arrays.copyOf(whole, whole.length - cut));
            assertThat(isImported("a.qcow2")).as("without its last %s bytes", cut).isFalse();
        }
    }

    /** QEMU does not discard VHDX blocks, so the test sets their state as Hyper-V does. */
    @Test
    void aDiscardedVhdxBlockExcusesOnlyOneUnreferencedBlock() throws Exception {
        shell("qemu-img convert -f raw -O vhdx -o block_size=1M disk a.vhdx");
        int table = 2 * MIB;
        byte unmapped = 3;
        patch("a.vhdx", table, new byte[] {unmapped});
        assertThat(isImported("a.vhdx")).as(cluster.err.toString()).isTrue();
        patch("a.vhdx", table + 4 * Long.BYTES, new byte[Long.BYTES]);
        assertHasLostBlock("a.vhdx");
    }

    @Test
    void aZeroedGrainExcusesOnlyOneUnreferencedGrain() throws Exception {
        createVmdkWithZeroedGrain();
        patch("a.vmdk", VMDK_FLAGS, new byte[] {VMDK_WITHOUT_REDUNDANT_TABLES});
        assertThat(isImported("a.vmdk")).as(cluster.err.toString()).isTrue();
        patch("a.vmdk", firstGrainTable(VMDK_DIRECTORY) + Integer.BYTES, new byte[Integer.BYTES]);
        assertHasLostBlock("a.vmdk");
    }

    /** The rewrite allocates a new grain, and no entry accounts for the old one. */
    @Test
    void aVmdkWithARewrittenGrainIsAcceptedIfItsTablesAgree() throws Exception {
        createVmdkWithZeroedGrain();
        shell("qemu-io -c 'write -s disk 0 64k' a.vmdk");
        check("a.vmdk", Integer.MAX_VALUE);

        byte[] whole = Files.readAllBytes(files.resolve("a.vmdk"));
        int table = firstGrainTable(VMDK_DIRECTORY);
        int copy = firstGrainTable(VMDK_REDUNDANT_DIRECTORY);
        patch("a.vmdk", table + Integer.BYTES, new byte[Integer.BYTES]);
        assertHasLostBlock("a.vmdk");

        Files.write(files.resolve("a.vmdk"), whole);
        patch("a.vmdk", copy - SECTOR, new byte[table + 2 * SECTOR - copy]);
        assertHasLostBlock("a.vmdk");
    }

    private void createVmdkWithZeroedGrain() throws Exception {
        shell(
                """
                qemu-img create -q -f vmdk -o zeroed_grain=on a.vmdk 5M
                tail -c 1M disk > high
                qemu-io -c 'write -s disk 0 1M' -c 'write -s high 4M 1M' -c 'write -z 0 64k' a.vmdk
                """);
    }

    /** The offset of the first table of the directory that a field of the header names. */
    private int firstGrainTable(int field) throws IOException {
        ByteBuffer image =
                ByteBuffer.wrap(Files.readAllBytes(files.resolve("a.vmdk")))
                        .order(ByteOrder.LITTLE_ENDIAN);
        return image.getInt(image.getInt(field) * SECTOR) * SECTOR;
    }

    private void patch(String name, int offset, byte[] bytes) throws IOException {
        byte[] image = Files.readAllBytes(files.resolve(name));
        System.arraycopy(bytes, 0, image, offset, bytes.length);
        Files.write(files.resolve(name), image);
    }

    private void assertHasLostBlock(String name) {
        assertThat(isImported(name)).isFalse();
        assertThat(cluster.err.toString()).contains("no table refers to its data");
    }

    @Test
    void aDiskOfEsxiIsRightOrRefused() throws Exception {
        Files.write(files.resolve("a-flat.vmdk"), disk);
        Files.writeString(
                files.resolve("a.vmdk"),
                """
                # Disk DescriptorFile
                version=1
                encoding="UTF-8"
                CID=fffffffe
                parentCID=ffffffff
                createType="vmfs"

                # Extent description
                RW %s VMFS "a-flat.vmdk"

                ddb.adapterType = "lsilogic"
                """
                        .formatted(disk.length / SECTOR));
        check("a.vmdk", Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"vmdk -o subformat=streamOptimized", "qcow2"})
    void anOvaIsRightOrRefused(String format) throws Exception {
        describeMachine();
        shell(
                "qemu-img convert -f raw -O %s disk d; openssl sha256 vm.ovf d > vm.mf; tar -cf a.ova vm.ovf vm.mf d"
                        .formatted(format));
        check("a.ova", Integer.MAX_VALUE);
    }

    /** The archive is whole, but its disk was truncated before it was packed. */
    @ParameterizedTest
    @CsvSource({"qcow2", "vmdk", "vdi", "vpc"})
    void anOvaWithATruncatedDiskIsRefused(String format) throws Exception {
        describeMachine();
        shell(
                "qemu-img convert -f raw -O %s disk d; truncate -s -1100K d; tar -cf a.ova vm.ovf d"
                        .formatted(format));
        assertThat(isImported("a.ova")).isFalse();
    }

    @Test
    void aStreamIsRightOrRefused() throws Exception {
        var snapshot = new StreamHeader.Snapshot(new UUID(1, 2), "monday");
        var header =
                new StreamHeader(
                        new UUID(1, 1), 0, disk.length, SECTOR, "db", snapshot, Optional.empty());
        try (OutputStream out = Files.newOutputStream(files.resolve("a.ash"))) {
            StreamWriter writer = StreamWriter.begin(out, header);
            for (int at : new int[] {0, 4 * MIB}) {
                writer.data(at, Payload.of(Arrays.copyOfRange(disk, at, at + MIB)));
            }
            writer.end();
        }
        check("a.ash", Integer.MAX_VALUE);
    }

    private void describeMachine() throws IOException {
        Files.writeString(
                files.resolve("vm.ovf"),
                "<Envelope><File id='f' href='d'/><Disk diskId='d' fileRef='f' capacity='%s'/></Envelope>"
                        .formatted(disk.length));
    }

    /** Truncates and damages each file of the image in turn. */
    private void check(String name, int damagedBytesMax) throws IOException {
        assertThat(isImported(name)).as(cluster.err.toString()).isTrue();
        assertThat(isRight()).as("the intact image").isTrue();
        List<Path> parts;
        try (Stream<Path> all = Files.list(files)) {
            parts = all.filter(each -> each.getFileName().toString().matches("a[.-].*")).toList();
        }
        for (Path part : new TreeSet<>(parts)) {
            byte[] whole = Files.readAllBytes(part);
            List<Integer> metadata = metadataSectors(whole, damagedBytesMax);
            for (int length : lengths(whole.length, metadata)) {
                attempt(name, part, Arrays.copyOf(whole, length), "cut to " + length + " bytes");
            }
            for (int at : metadata) {
                for (String fill : List.of("zeros", "ones", "noise")) {
                    attempt(name, part, overwritten(whole, at, fill), fill + " at byte " + at);
                }
            }
            Files.write(part, whole);
        }
        assertThat(wrong).as("wrong imports with -Dashlar.seed=%s", SEED).isEmpty();
    }

    /** The offsets of the first, the last and some other sectors that are not the guest's. */
    private List<Integer> metadataSectors(byte[] image, int bytesMax) {
        List<Integer> all = new ArrayList<>();
        for (int at = 0; at < Math.min(image.length, bytesMax); at += SECTOR) {
            if (!guestSectors.contains(
                    ByteBuffer.wrap(image, at, Math.min(SECTOR, image.length - at)))) {
                all.add(at);
            }
        }
        if (all.size() <= 3 * SAMPLES) {
            return all;
        }
        Collections.shuffle(all.subList(SAMPLES, all.size() - SAMPLES), random);
        all.subList(2 * SAMPLES, all.size() - SAMPLES).clear();
        return all;
    }

    private Set<Integer> lengths(int whole, List<Integer> metadata) {
        Set<Integer> lengths = new TreeSet<>(metadata);
        IntStream.of(1, 300, SECTOR, 4096, 1 << 16, MIB).forEach(cut -> lengths.add(whole - cut));
        random.ints(SAMPLES, 0, whole).forEach(lengths::add);
        lengths.removeIf(length -> length < 0);
        return lengths;
    }

    private byte[] overwritten(byte[] whole, int at, String fill) {
        byte[] sector = new byte[SECTOR];
        if (fill.equals("noise")) {
            random.nextBytes(sector);
        } else if (fill.equals("ones")) {
            Arrays.fill(sector, (byte) -1);
        }
        byte[] damaged = whole.clone();
        System.arraycopy(sector, 0, damaged, at, Math.min(SECTOR, whole.length - at));
        return damaged;
    }

    private void attempt(String name, Path part, byte[] contents, String damage)
            throws IOException {
        Files.write(part, contents);
        if (isImported(name) && !isRight()) {
            wrong.add(part.getFileName() + ": " + damage);
        }
    }

    private boolean isImported(String name) {
        cluster.changes.clear();
        cluster.err.getBuffer().setLength(0);
        cluster.imported = new byte[0];
        int code = cluster.ashlar("volume", "import", files.resolve(name).toString(), "v");
        assertThat(code).as(cluster.err.toString()).isIn(0, 1);
        assertThat(cluster.err.toString()).doesNotContain("Exception");
        assertThat(cluster.changes.stream().anyMatch(change -> change.contains("/finish")))
                .isEqualTo(code == 0);
        return code == 0;
    }

    private boolean isRight() {
        return Arrays.equals(cluster.imported, disk);
    }

    private void shell(String line) throws Exception {
        Process process =
                new ProcessBuilder("bash", "-ec", line)
                        .directory(files.toFile())
                        .redirectErrorStream(true)
                        .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(line + "\n" + said).isZero();
    }
}
