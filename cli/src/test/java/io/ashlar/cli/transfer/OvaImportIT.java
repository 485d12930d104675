package io.ashlar.cli.transfer;

import static io.ashlar.cli.transfer.TestOva.GRAIN;
import static io.ashlar.cli.transfer.TestOva.descriptor;
import static io.ashlar.cli.transfer.TestOva.disk;
import static io.ashlar.cli.transfer.TestOva.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cli.FakeCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An OVA's disks arrive unchanged, or no volume remains. {@code ImagesIT} has other programs'
 * files.
 */
@Tag("interfaces")
class OvaImportIT {
    /** Neither whole grains nor whole blocks. */
    private static final int DISK_BYTES = 5 * GRAIN + 512;

    private static final int VOLUME_BYTES = 5 * GRAIN + 4096;

    @TempDir private Path files;
    private FakeCluster cluster;
    private final byte[] first = contents(1);
    private final byte[] second = contents(2);

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static byte[] contents(long seed) {
        byte[] disk = new byte[DISK_BYTES];
        new SplittableRandom(seed).nextBytes(disk);
        Arrays.fill(disk, GRAIN, 4 * GRAIN, (byte) 0);
        return disk;
    }

    private static TestOva described(String href, String more) {
        return new TestOva().add("vm.ovf", descriptor(file(1, href, more), disk(1, DISK_BYTES)));
    }

    private TestOva oneDisk() throws IOException {
        return described("a.vmdk", "").add("a.vmdk", TestOva.vmdk(first));
    }

    private TestOva threeDisks() throws IOException {
        String empty =
                "<Disk ovf:diskId='scratch' ovf:capacity='${scratch}'"
                        + " ovf:capacityAllocationUnits='byte * 2^20'/>";
        return new TestOva()
                .add(
                        "vm.ovf",
                        descriptor(
                                file(1, "a.vmdk", "") + file(2, "b.vmdk", ""),
                                disk(1, DISK_BYTES) + disk(2, DISK_BYTES) + empty))
                .add("b.vmdk", TestOva.vmdk(second))
                .add("a.vmdk", TestOva.vmdk(first));
    }

    private int run(String source, String... options) {
        cluster.changes.clear();
        cluster.err.getBuffer().setLength(0);
        List<String> words = new ArrayList<>(List.of("volume", "import", source, "v"));
        words.addAll(List.of(options));
        return cluster.ashlar(words.toArray(String[]::new));
    }

    private int fromFile(byte[] ova, String... options) throws IOException {
        return run(Files.write(files.resolve("vm.ova"), ova).toString(), options);
    }

    private int fromPipe(byte[] ova, String... options) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(ova));
        try {
            return run("-", options);
        } finally {
            System.setIn(before);
        }
    }

    private void assertImported(int exitCode, byte[] disk) {
        assertThat(exitCode).as(cluster.err.toString()).isZero();
        assertThat(cluster.imported).isEqualTo(Arrays.copyOf(disk, VOLUME_BYTES));
        assertThat(cluster.changes.getLast()).contains("/v/import/finish");
    }

    private void assertRefused(int exitCode, String... message) {
        assertThat(exitCode).as(cluster.err.toString()).isEqualTo(1);
        assertThat(cluster.err.toString()).contains(message).doesNotContain("--resume", "a bug");
        assertThat(cluster.changes).noneMatch(change -> change.contains("/finish"));
        assertThat(cluster.changes.stream().filter(change -> change.startsWith("DELETE")))
                .as("every import that began is cancelled")
                .hasSameSizeAs(
                        cluster.changes.stream()
                                .filter(change -> change.matches("POST \\S+/import .*"))
                                .toList());
    }

    @Test
    void readsFilesAndPipesWithAndWithoutGzip() throws Exception {
        byte[] ova = oneDisk().addManifest().tar();
        for (byte[] form : List.of(ova, TestOva.gzip(ova))) {
            assertImported(fromFile(form), first);
            assertImported(fromPipe(form), first);
            assertThat(cluster.err.toString()).isEmpty();
        }
        assertImported(fromFile(oneDisk().tar()), first);
        assertThat(cluster.err.toString()).contains("has no checksum for a.vmdk");
    }

    @Test
    void joinsAndDecompressesChunks() throws Exception {
        byte[] packed = TestOva.gzip(TestOva.vmdk(first));
        String attributes = "ovf:compression='gzip' ovf:chunkSize='50000'";
        TestOva ova = described("a.vmdk.gz", attributes).addChunks("a.vmdk.gz", packed, 50_000);
        assertImported(fromPipe(ova.addManifest().tar()), first);
        assertThat(cluster.err.toString()).isEmpty();

        ova.members.putLast("a.vmdk.gz.000000001", ova.members.get("a.vmdk.gz.000000001"));
        assertImported(fromFile(ova.tar()), first);
        assertRefused(fromPipe(ova.tar()), "out of order", "write the OVA to a file");

        ova.members.remove("a.vmdk.gz.000000001");
        assertRefused(fromFile(ova.tar()), "a.vmdk.gz.000000001, which is not in the archive");
        ova.members.remove("vm.mf");
        assertRefused(fromFile(ova.tar()), "a.vmdk.gz.000000001, which is not in the archive");
        ova.members.remove("a.vmdk.gz.000000002");
        assertRefused(fromFile(ova.tar()), "truncated");
    }

    @Test
    void findsMembersInAnyOrderAndSpelling() throws Exception {
        TestOva ova =
                new TestOva()
                        .add("./vm/._vm.ovf", "extended attributes")
                        .add("./vm/my e\u0301+.vmdk", TestOva.vmdk(first))
                        .add(
                                "./vm/vm.ovf",
                                descriptor(file(1, "my%20\u00e9+.vmdk", ""), disk(1, DISK_BYTES)));
        assertImported(fromFile(ova.tar()), first);
        assertRefused(fromPipe(ova.tar()), "write it to a file");
    }

    @Test
    void verifiesEveryFormOfManifest() throws Exception {
        Map<String, String> forms =
                Map.of(
                        "SHA1 (%s) = %s\r\n", "SHA-1",
                        "SHA2-256(%s)= %S\n\n", "SHA-256",
                        "%2$s *%1$s\n", "SHA-512");
        for (Map.Entry<String, String> form : forms.entrySet()) {
            TestOva ova = oneDisk().addManifest(form.getValue(), form.getKey());
            assertImported(fromFile(ova.tar()), first);
            ova.add("a.vmdk", TestOva.vmdk(second));
            String message = "a.vmdk does not match its " + form.getValue() + " checksum";
            assertRefused(fromFile(ova.tar()), message, "download");
            assertRefused(fromPipe(ova.tar()), message);
        }
        TestOva edited = oneDisk().addManifest();
        edited.add("vm.ovf", descriptor(file(1, "a.vmdk", ""), disk(1, 1 << 20)));
        assertRefused(fromFile(edited.tar()), "vm.ovf does not match");
        assertRefused(fromFile(oneDisk().addManifest("MD5", "MD5(%s)= %s\n").tar()), "line 1 of");
    }

    @Test
    void severalDisksNeedAChoice() throws Exception {
        byte[] ova = threeDisks().addManifest().tar();
        assertRefused(fromFile(ova), "has 3 disks", "--all-disks", "v-1 to v-3", "b.vmdk");
        assertRefused(fromFile(ova, "--disk", "4"), "does not name one disk", "vmdisk2");
        for (String choice : List.of("2", "vmdisk2", "b.vmdk")) {
            assertImported(fromFile(ova, "--disk", choice), second);
        }
        assertThat(fromFile(ova, "--all-disks", "--dry-run")).isZero();
        assertThat(cluster.changes).hasSize(3).allMatch(change -> change.contains("dryRun"));

        assertThat(fromPipe(ova, "--all-disks")).as(cluster.err.toString()).isZero();
        assertThat(cluster.importedByVolume)
                .containsEntry("v-1", Arrays.copyOf(first, VOLUME_BYTES))
                .containsEntry("v-2", Arrays.copyOf(second, VOLUME_BYTES))
                .containsEntry("v-3", new byte[2 << 20]);
        assertRefused(fromFile(first, "--all-disks"), "is not read as an OVA");
    }

    @Test
    void aDamagedLastDiskCancelsAll() throws Exception {
        byte[] ova = threeDisks().addManifest().add("a.vmdk", TestOva.vmdk(second)).tar();
        assertRefused(fromFile(ova, "--all-disks"), "nothing was changed", "a.vmdk");
        assertThat(cluster.changes).filteredOn(change -> change.startsWith("DELETE")).hasSize(2);
    }

    @Test
    void findsDamageWithoutAManifest() throws Exception {
        byte[] vmdk = TestOva.vmdk(first);
        byte[] flipped = vmdk.clone();
        flipped[GRAIN + 1000] ^= 1;
        byte[] moved = vmdk.clone();
        moved[GRAIN] = (byte) 128; // the first grain now claims the place of the second
        byte[] headless = vmdk.clone();
        headless[0] = 0;
        Map<String, byte[]> images =
                Map.of(
                        "does not decompress",
                        flipped,
                        "do not match its data",
                        moved,
                        "is not a disk image",
                        headless,
                        "grain tables are missing",
                        Arrays.copyOf(vmdk, GRAIN),
                        "it is truncated",
                        Arrays.copyOf(vmdk, GRAIN + 1024),
                        "only the changes",
                        TestOva.vmdk(first, "1234abcd"));
        for (Map.Entry<String, byte[]> image : images.entrySet()) {
            assertRefused(
                    fromFile(oneDisk().add("a.vmdk", image.getValue()).tar()), image.getKey());
        }
        byte[] ova = oneDisk().tar();
        assertRefused(fromFile(Arrays.copyOf(ova, ova.length / 2)), "truncated", "download");
        assertThat(cluster.changes).isEmpty();
        assertRefused(fromPipe(Arrays.copyOf(ova, ova.length / 2)), "truncated");
        TestOva tooShort = described("a.vmdk", "ovf:size='999999'").add("a.vmdk", vmdk);
        assertRefused(fromFile(tooShort.tar()), "the descriptor says 999999");
    }

    private static TestOva rawDisk(byte[] contents, String format, String more) {
        String disk = disk(1, DISK_BYTES).replace(TestOva.STREAM_OPTIMIZED, format);
        return new TestOva()
                .add("vm.ovf", descriptor(file(1, "a.img", more), disk))
                .add("a.img", contents);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raw", ""})
    void aShortRawDiskNeedsASizeOrAChecksum(String format) throws Exception {
        assertImported(fromFile(rawDisk(first, format, "").tar()), first);
        byte[] cut = Arrays.copyOf(first, GRAIN);
        for (String size : List.of("", "ovf:size='512'")) {
            byte[] ova = rawDisk(cut, format, size).tar();
            assertRefused(fromFile(ova), "a.img is shorter than the disk's capacity");
            assertRefused(fromPipe(ova), "a.img is shorter than the disk's capacity");
        }
        assertImported(fromFile(rawDisk(cut, format, "ovf:size='65536'").tar()), cut);
        assertImported(fromPipe(rawDisk(cut, format, "").addManifest().tar()), cut);
    }

    @Test
    void aRawDiskHasWholeSectors() throws Exception {
        byte[] ova = rawDisk(Arrays.copyOf(first, GRAIN + 1), "raw", "").addManifest().tar();
        assertRefused(fromFile(ova), "not a whole number of sectors");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<!DOCTYPE html><title>404</title>", "KDMV", "vhdxfile"})
    void aRawDiskIsNoOtherKindOfFile(String start) throws Exception {
        byte[] contents = Arrays.copyOf(start.getBytes(StandardCharsets.US_ASCII), DISK_BYTES);
        assertRefused(
                fromFile(rawDisk(contents, "raw", "").addManifest().tar()),
                "the descriptor says raw");
    }

    @Test
    void readsNothingOutsideTheArchive() throws Exception {
        Path outside = Files.write(files.resolve("a.vmdk"), TestOva.vmdk(first));
        for (String href : List.of("a.vmdk", outside.toString(), outside.toUri().toString())) {
            assertRefused(fromFile(described(href, "").tar()), "which is not in the archive");
        }
        String flat = "# Disk DescriptorFile\nversion=1\nRW 1 FLAT \"" + outside + "\" 0\n";
        assertRefused(fromFile(oneDisk().add("a.vmdk", flat).tar()), "data in other files");

        Path entity = Files.writeString(files.resolve("entity"), disk(1, DISK_BYTES));
        String doctype = "?><!DOCTYPE Envelope [<!ENTITY e SYSTEM '" + entity.toUri() + "'>]>";
        String xml = descriptor(file(1, "a.vmdk", ""), "&e;").replace("?>", doctype);
        assertRefused(fromFile(oneDisk().add("vm.ovf", xml).tar()), "has a DOCTYPE");
    }

    @Test
    void controlCharactersStayOutOfMessages() throws Exception {
        assertRefused(fromFile(described("a%1B[2J.vmdk", "").tar()), "a?[2J.vmdk");
    }

    @Test
    void theVolumeHasTheLargerOfCapacityAndImage() throws Exception {
        String larger = descriptor(file(1, "a.vmdk", ""), disk(1, 1 << 20));
        assertThat(fromFile(oneDisk().add("vm.ovf", larger).tar())).isZero();
        assertThat(cluster.imported).isEqualTo(Arrays.copyOf(first, 1 << 20));
        String smaller = descriptor(file(1, "a.vmdk", ""), disk(1, 4096));
        assertImported(fromFile(oneDisk().add("vm.ovf", smaller).tar()), first);
        assertRefused(fromFile(oneDisk().tar(), "--size", "64KiB"), "larger --size");
    }

    @Test
    void aResumeSkipsWhatArrivedAndZeroesHoles() throws Exception {
        cluster.importedBytes = GRAIN;
        cluster.imported = new byte[VOLUME_BYTES];
        Arrays.fill(cluster.imported, (byte) 7);
        byte[] expected = first.clone();
        Arrays.fill(expected, 0, GRAIN, (byte) 7);
        assertImported(fromFile(oneDisk().addManifest().tar(), "--resume"), expected);
    }

    /** The same command would be refused, because its first volume exists. */
    @Test
    void aPartlyFinishedImportIsResumedDiskByDisk() throws Exception {
        cluster.refused.add("/v1/volumes/v-2/import/finish");
        assertThat(fromFile(threeDisks().addManifest().tar(), "--all-disks")).isEqualTo(1);
        assertThat(cluster.err.toString())
                .contains("v-2 --disk 2 --resume", "v-3 --disk 3 --resume")
                .doesNotContain("v-1", "repeat the command");
        String begun = request("POST /v1/volumes/v-2/import ");

        cluster.refused.clear();
        cluster.changes.clear();
        String ova = files.resolve("vm.ova").toString();
        assertThat(cluster.ashlar("volume", "import", ova, "v-2", "--disk", "2", "--resume"))
                .isZero();
        assertThat(request("POST /v1/volumes/v-2/import "))
                .isEqualTo(begun.replace("\"resume\":false", "\"resume\":true"));
    }

    private String request(String start) {
        return cluster.changes.stream()
                .filter(change -> change.startsWith(start))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void parsesCapacities() throws Exception {
        Map.of("byte * 2^30", 3L << 30, "byte*10^3", 3000L, "MegaBytes", 3L << 20, "", 3L)
                .forEach((unit, bytes) -> assertThat(capacity("3", unit)).isEqualTo(bytes));
        for (String number : List.of("-1", "1e9", "${unknown}", "9223372036854775807")) {
            assertThatThrownBy(() -> capacity(number, "byte")).hasMessageContaining("not a size");
        }
    }

    private static long capacity(String number, String unit) {
        String disk =
                "<Disk ovf:diskId='d' ovf:capacity='%s' ovf:capacityAllocationUnits='%s'/>"
                        .formatted(number, unit);
        try {
            byte[] xml = descriptor("", disk).getBytes(StandardCharsets.UTF_8);
            return OvfDescriptor.disks(xml).getFirst().bytes();
        } catch (OvaException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
