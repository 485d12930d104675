package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Images as other programs write them: the volume has their disk, or the advice leads there. */
@Tag("interfaces")
@Tag("needs.openssl")
@Tag("needs.qemu-utils")
@Tag("needs.xz-utils")
@Tag("needs.zstd")
class ImagesIT {
    private static final int MIB = 1 << 20;
    private static final int DISK_BYTES = 3 * MIB;

    /** The command line that a refusal advises. */
    private static final Pattern ADVICE =
            Pattern.compile("(?:in a pipeline|in it|first|in a file|merge them): (.*?)(?:; |\\n)");

    @TempDir private Path files;
    private FakeCluster cluster;
    private final byte[] disk = new byte[DISK_BYTES];

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster();
        new SplittableRandom(1).nextBytes(disk);
        Files.write(files.resolve("disk"), disk);
        Path ashlar = files.resolve("ashlar");
        Files.writeString(
                ashlar,
                "#!/bin/sh\nexec '%s/bin/java' --enable-native-access=ALL-UNNAMED -XX:TieredStopAtLevel=1 -cp '%s' %s \"$@\"\n"
                        .formatted(
                                System.getProperty("java.home"),
                                System.getProperty("java.class.path"),
                                Main.class.getName()));
        assertThat(ashlar.toFile().setExecutable(true)).isTrue();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Runs a command line as a user would, among the files. */
    private void shell(String line) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", "set -euo pipefail; " + line);
        builder.environment().merge("PATH", files + ":", (path, own) -> own + path);
        Process process = builder.directory(files.toFile()).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes());
        assertThat(process.waitFor()).as(line + "\n" + said).isZero();
    }

    private void assertImported() {
        assertThat(cluster.imported.length).isGreaterThanOrEqualTo(DISK_BYTES);
        assertThat(Arrays.mismatch(Arrays.copyOf(cluster.imported, DISK_BYTES), disk))
                .as("first byte that differs")
                .isEqualTo(-1);
        for (int i = DISK_BYTES; i < cluster.imported.length; i++) {
            assertThat(cluster.imported[i]).as("byte %s beyond the disk", i).isZero();
        }
    }

    private int importFile(String file, String... more) {
        List<String> command =
                new ArrayList<>(List.of("volume", "import", files.resolve(file).toString(), "v"));
        command.addAll(List.of(more));
        return cluster.ashlar(command.toArray(String[]::new));
    }

    /** Protects who moves machines here: what ESXi, Hyper-V and others write is ordinary. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "vmdk -o subformat=monolithicFlat",
                "vmdk -o subformat=twoGbMaxExtentFlat",
                "vmdk -o subformat=twoGbMaxExtentSparse",
                "vmdk -o subformat=streamOptimized",
                "vpc -o subformat=fixed",
                "vpc -o subformat=fixed,force_size=on",
                "vpc -o subformat=dynamic",
                "vhdx",
                "vdi",
                "qed",
                "parallels",
                "qcow2"
            })
    void theDiskOfAnImageIsImported(String format) throws Exception {
        shell("qemu-img convert -f raw -O " + format + " disk 'an, image'");
        String name = format.split(" ", -1)[0].replace("vpc", "vhd");
        assertThat(importFile("an, image", "--format", name)).as(cluster.err.toString()).isZero();
        assertImported();
    }

    /** Protects from false alarms: a large image that a guest has used passes the check. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a.qcow2 | qcow2",
                "a.qcow2 | qcow2 -o extended_l2=on,cluster_size=1M",
                "a.vmdk  | vmdk",
                "a.vmdk  | vmdk -o zeroed_grain=on",
                "a.vmdk  | vmdk -o subformat=twoGbMaxExtentSparse",
                "a.vmdk  | vmdk -o subformat=twoGbMaxExtentFlat",
                "a.vhd   | vpc -o force_size=on",
                "a.vhdx  | vhdx -o block_size=1M",
                "a.vdi   | vdi",
                "a.qed   | qed",
                "a.hds   | parallels"
            })
    void aUsedImageIsAccepted(String name, String format) throws Exception {
        shell(
                """
                qemu-img create -q -f %2$s %1$s $((9 * 2**30 + 4608))
                qemu-io -d unmap -c 'write 9G 4608' -c 'write 5G 3M' -c 'write 512 1k' %1$s
                if [ %1$s = a.qcow2 ]; then qemu-img snapshot -c before %1$s; fi
                qemu-io -d unmap -c 'write 4095M 2M' -c 'discard 5G 1M' -c 'write -z 5121M 1M' %1$s
                """
                        .formatted(name, format));
        cluster.answers.put("/v1/volumes/v/import", "{}");
        assertThat(importFile(name, "--dry-run")).as(cluster.err.toString()).isZero();
    }

    /** Protects from a copy of a running machine's disk, which is no point in time. */
    @ParameterizedTest
    @ValueSource(strings = {"volume import disk v", "volume import - v --size 3MiB < disk"})
    void aFileThatQemuWritesIsRefused(String arguments) throws Exception {
        String command = "ashlar %s --api http://127.0.0.1:%s".formatted(arguments, cluster.port());
        Process qemu =
                new ProcessBuilder("qemu-io", "-f", "raw", files.resolve("disk").toString())
                        .start();
        try {
            assertThat(qemu.getInputStream().read()).as("its prompt").isPositive();
            shell("! " + command + " 2> said; grep 'open for writing' said");
            assertThat(cluster.changes).isEmpty();
        } finally {
            qemu.destroy();
            qemu.waitFor();
        }
        shell(command);
        assertImported();
    }

    /** Writes {@code vm.ovf}, with a disk for each file. */
    private void describe(String... hrefs) throws IOException {
        StringBuilder xml = new StringBuilder("<Envelope>");
        for (String href : hrefs) {
            xml.append(
                    "<File id='%1$s' href='%1$s'/><Disk diskId='%1$s' fileRef='%1$s' capacity='%2$s'/>"
                            .formatted(href, DISK_BYTES));
        }
        Files.writeString(files.resolve("vm.ovf"), xml + "</Envelope>");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ustar  | vmdk -o subformat=streamOptimized   | d.vmdk",
                "v7     | vmdk                                | d.vmdk",
                "oldgnu | qcow2                               | d",
                "gnu    | vpc -o subformat=fixed,force_size=on | d.vhd",
                "pax    | raw                                 | d.img"
            })
    void theDiskOfAnOvaIsImported(String tar, String format, String name) throws Exception {
        Arrays.fill(disk, MIB, 2 * MIB, (byte) 0);
        Files.write(files.resolve("disk"), disk);
        // These two have extended headers for long names and for sparse members.
        boolean isExtended = tar.matches("gnu|pax");
        String file = (isExtended ? "long".repeat(30) : "") + name;
        describe(file);
        shell(
                ("qemu-img convert -f raw -O %2$s disk %3$s; openssl sha256 vm.ovf %3$s > vm.mf;"
                                + " tar --format=%1$s %4$s -cf vm.ova vm.ovf vm.mf %3$s")
                        .formatted(tar, format, file, isExtended ? "--sparse" : ""));
        assertThat(importFile("vm.ova")).as(cluster.err.toString()).isZero();
        assertThat(cluster.err.toString()).isEmpty();
        assertImported();
        shell("! ls .ashlar-*");
    }

    /** The ustar size field ends at 8 GiB. Both disks are read, and the index seeks past them. */
    @ParameterizedTest
    @ValueSource(strings = {"gnu", "pax"})
    void anOvaMemberMayExceed8GiB(String tar) throws Exception {
        describe("a.vmdk", "b.vmdk");
        shell(
                "qemu-img convert -O vmdk -o subformat=streamOptimized disk b.vmdk; cp b.vmdk a.vmdk;"
                        + " truncate -s 8200M a.vmdk; tar -b 2048 --format="
                        + tar
                        + " -cf - vm.ovf a.vmdk b.vmdk"
                        + " | dd of=vm.ova bs=1M iflag=fullblock conv=sparse status=none");
        assertThat(importFile("vm.ova", "--all-disks")).as(cluster.err.toString()).isZero();
        assertThat(cluster.importedByVolume).containsEntry("v-1", disk).containsEntry("v-2", disk);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "qemu-img create -q -f qcow2 -b $PWD/disk -F raw d          | only the changes",
                "qemu-img create -q -f qcow2 -o data_file=$PWD/other d 3M   | in other files",
                "qemu-img create -q -f vmdk -o subformat=monolithicFlat d 3M | in other files",
                "qemu-img convert -O vmdk disk b; qemu-img create -q -f vmdk -b $PWD/b -F vmdk d | depends on another",
                "ln -s $PWD/disk d                                          | is a link"
            })
    void anOvaCannotReferToLocalFiles(String create, String message) throws Exception {
        describe("d");
        shell(create + "; tar -cf vm.ova vm.ovf d");
        assertThat(importFile("vm.ova")).isEqualTo(1);
        assertThat(cluster.err.toString()).contains(message);
        assertThat(cluster.changes).isEmpty();
    }

    /** QEMU writes no footer, so only its grain tables show that the last grains are missing. */
    @Test
    void aVmdkThatLostItsGrainsIsRefused() throws Exception {
        describe("d");
        shell(
                "qemu-img convert -O vmdk -o subformat=streamOptimized disk d; truncate -s 64K d;"
                        + " tar -cf vm.ova vm.ovf d");
        assertThat(importFile("vm.ova")).isEqualTo(1);
        assertThat(cluster.err.toString()).contains("do not match its data");
        assertThat(cluster.changes.getLast()).startsWith("DELETE");
    }

    @Test
    void theAdviceForACompressedOvaWorks() throws Exception {
        describe("d.img");
        theAdviceOfARefusalWorks(
                "cp disk d.img; tar --zstd -cf vm.zst vm.ovf d.img", "vm.zst", null);
    }

    /** Protects the end of disks: most creators' geometry is less than the disk. */
    @Test
    void aVhdIsAsLargeAsItsFooterSays() throws Exception {
        shell("qemu-img convert -f raw -O vpc -o subformat=dynamic,force_size=on disk disk.vhd");
        byte[] image = Files.readAllBytes(files.resolve("disk.vhd"));
        for (int footer : new int[] {0, image.length - 512}) {
            byte[] creator = {'v', 'b', 'o', 'x'};
            System.arraycopy(creator, 0, image, footer + 28, 4);
            byte[] cylinders44 = {0, 44, 4, 17}; // less than 3 MiB
            System.arraycopy(cylinders44, 0, image, footer + 56, 4);
            ByteBuffer.wrap(image).putInt(footer + 64, 0);
            int sum = 0;
            for (int i = footer; i < footer + 512; i++) {
                sum += image[i] & 0xFF;
            }
            ByteBuffer.wrap(image).putInt(footer + 64, ~sum);
        }
        Files.write(files.resolve("disk.vhd"), image);
        assertThat(importFile("disk.vhd")).as(cluster.err.toString()).isZero();
        assertImported();
    }

    /** Protects who copies the advice of a refusal: it works as it is printed. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "gzip -c disk > 'my disk.img.gz'                    | my disk.img.gz  |",
                "xz -0c disk > disk.xz                              | disk.xz         |",
                "xz -0c --format=lzma disk > disk.lzma              | disk.lzma       |",
                "pzstd -q -c disk > disk.zst                        | disk.zst        |",
                "qemu-img convert -O vpc -o subformat=fixed,force_size=on disk d && gzip -c d > d.gz | d.gz |",
                "bzip2 -1c disk > disk.bz2                          | disk.bz2        |",
                "tar -czf disk.tgz disk && rm disk                  | disk.tgz        | disk",
                "tar -cf disk.ova disk && rm disk                   | disk.ova        | disk",
                "tar --format=v7 -cf disk.old disk && rm disk       | disk.old        | disk",
                "qemu-img convert -O qcow2 disk d && gzip -c d > d.qcow2.gz | d.qcow2.gz |",
                "qemu-img create -q -f qcow2 -b disk -F raw top.qcow2 | top.qcow2     | top-2.qcow2",
                "qemu-img convert -O qcow disk old                  | old             | old.unpacked.qcow2",
                "qemu-img convert -O vdi disk a.vdi; head -c 1M disk >> a.vdi | a.vdi | a.qcow2"
            })
    void theAdviceOfARefusalWorks(String packed, String file, String then) throws Exception {
        shell(packed);
        assertThat(importFile(file)).isEqualTo(1);
        assertThat(cluster.changes).isEmpty();
        Matcher advice = ADVICE.matcher(cluster.err.toString());
        assertThat(advice.find()).as(cluster.err.toString()).isTrue();
        shell(advice.group(1));
        if (then != null) {
            assertThat(importFile(then)).as(cluster.err.toString()).isZero();
        }
        assertImported();
    }

    /** Protects from volumes that are half made: nobody here can read it, which is known before. */
    @Test
    void anEncryptedImageIsRefusedWithWhatDecryptsIt() throws Exception {
        shell(
                // On a busy machine it may fail to measure how fast that is, and gives up.
                "printf secret > PASSPHRASE-FILE; for i in 1 2 3 4 5 6; do qemu-img convert -f raw"
                        + " -O qcow2 --object secret,id=k,file=PASSPHRASE-FILE -o"
                        + " encrypt.format=luks,encrypt.key-secret=k,encrypt.iter-time=100 disk"
                        + " disk.qcow2 && break; done; rm disk");
        assertThat(importFile("disk.qcow2")).isEqualTo(1);
        assertThat(cluster.changes).isEmpty();
        Matcher advice = ADVICE.matcher(cluster.err.toString());
        assertThat(advice.find()).as(cluster.err.toString()).isTrue();
        shell(advice.group(1));
        assertThat(importFile("disk-2.qcow2")).as(cluster.err.toString()).isZero();
        assertImported();
    }

    /** Protects who sends a fixed VHD through a pipe: only its end tells what it is. */
    @Test
    void aPipeThatEndsAsAVhdIsRefused() throws Exception {
        shell("qemu-img convert -f raw -O vpc -o subformat=fixed,force_size=on disk disk.vhd");
        for (String size : List.of("3MiB", "4MiB --zero-rest")) {
            cluster.changes.clear();
            String api = "http://127.0.0.1:" + cluster.port();
            shell(
                    "! ashlar volume import - v --api %s --size %s < disk.vhd 2> said; grep -q 'fixed VHD' said"
                            .formatted(api, size));
            assertThat(cluster.changes.getLast()).as("it is given up").startsWith("DELETE");
        }
    }

    /** Protects imports from a full datastore. */
    @Test
    void anImageIsImportedWithoutATemporaryCopy() throws Exception {
        shell("qemu-img convert -f raw -O qcow2 disk a.qcow2");
        shell(
                "ulimit -f 1024; ashlar volume import a.qcow2 v --api http://127.0.0.1:"
                        + cluster.port());
        assertImported();
    }

    /** Protects from zeros in place of data: QEMU reads on beyond the end of a file. */
    @Test
    void anImageThatIsCutDuringItsImportIsRefused() throws Exception {
        shell("qemu-img convert -f raw -O qcow2 disk a.qcow2");
        try (var image = FileChannel.open(files.resolve("a.qcow2"), StandardOpenOption.WRITE)) {
            cluster.onImportBegun =
                    () -> {
                        try {
                            image.truncate(2L * MIB);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    };
            assertThat(importFile("a.qcow2")).isEqualTo(1);
        }
        assertThat(cluster.err.toString()).contains("truncated");
        assertThat(cluster.changes)
                .noneMatch(change -> change.contains("/finish"))
                .anyMatch(change -> change.startsWith("DELETE"));
    }

    /** The image is larger than the pieces in flight, so the command is still reading it. */
    private int importWhile(String format, String change) throws Exception {
        shell(
                "head -c 24M /dev/urandom >big && qemu-img convert -f raw -O %s big big.%1$s && cp big.%1$s good"
                        .formatted(format));
        cluster.onImportRequest =
                () -> {
                    cluster.onImportRequest = () -> {};
                    assertThatCode(() -> shell(change.formatted("big." + format)))
                            .doesNotThrowAnyException();
                };
        return importFile("big." + format);
    }

    @ParameterizedTest
    @CsvSource({
        "qcow2, cat good >%s",
        "raw, cat good >%s",
        "qcow2, truncate -s 20M %s && mv good %1$s"
    })
    void aFileThatIsWrittenDuringItsImportIsRefused(String format, String change) throws Exception {
        assertThat(importWhile(format, change)).isEqualTo(1);
        assertThat(cluster.err.toString()).contains("modified while it was read");
        assertThat(cluster.changes).noneMatch(each -> each.contains("/finish"));
    }

    @Test
    void aFixedVhdThatIsWrittenDuringItsImportIsRefused() throws Exception {
        shell("qemu-img convert -f raw -O vpc -o subformat=fixed,force_size=on disk a.vhd");
        cluster.onImportBegun =
                () ->
                        assertThatCode(() -> shell("touch -d yesterday a.vhd"))
                                .doesNotThrowAnyException();
        assertThat(importFile("a.vhd")).isEqualTo(1);
        assertThat(cluster.err.toString()).contains("modified while it was read");
        assertThat(cluster.changes).noneMatch(each -> each.contains("/finish"));
    }

    @Test
    void standardInputThatIsWrittenDuringItsImportIsRefused() throws Exception {
        cluster.onImportBegun =
                () ->
                        assertThatCode(() -> shell("touch -d yesterday disk"))
                                .doesNotThrowAnyException();
        shell(
                "! ashlar volume import - v --api http://127.0.0.1:%s --size 4MiB --zero-rest < disk 2> said; grep -q 'modified while' said"
                        .formatted(cluster.port()));
        assertThat(cluster.changes).noneMatch(each -> each.contains("/finish"));
    }

    @Test
    @Tag("needs.root")
    void aBlockDeviceIsImportedOnlyWhileNothingWritesToIt() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        try (var mounts = new Mounts(files)) {
            Path device = mounts.loop(files.resolve("backing"), 24 * MIB);
            shell("head -c 24M /dev/urandom >" + device);
            assertThat(importFile(device.toString())).as(cluster.err.toString()).isZero();

            cluster.changes.clear();
            cluster.onImportRequest =
                    () -> {
                        cluster.onImportRequest = () -> {};
                        assertThatCode(() -> shell("cat disk >" + device))
                                .doesNotThrowAnyException();
                    };
            assertThat(importFile(device.toString())).isEqualTo(1);
            assertThat(cluster.err.toString()).contains("modified while it was read");
            assertThat(cluster.changes).noneMatch(each -> each.contains("/finish"));
        }
    }

    /** The base of a VMware snapshot or a Hyper-V checkpoint lacks all later writes. */
    @ParameterizedTest
    @CsvSource({
        "vmdk, web.vmdk, web-000001.vmdk",
        "'vpc -o subformat=fixed,force_size=on', web.vhd, web_3F2504E0-4F89-41D3-9A0C-0305E82C3301.avhd",
        "vhdx, web.vhdx, web_3F2504E0-4F89-41D3-9A0C-0305E82C3301.avhdx"
    })
    void anImageWithASnapshotBesideItIsRefused(String format, String base, String delta)
            throws Exception {
        shell("qemu-img convert -f raw -O %s disk %s".formatted(format, base));
        Files.createFile(files.resolve(delta));

        assertThat(importFile(base)).isEqualTo(1);
        assertThat(cluster.err.toString()).contains(delta, "snapshots");
        assertThat(cluster.changes).isEmpty();

        Files.move(files.resolve(delta), files.resolve("other-" + delta));
        assertThat(importFile(base)).as(cluster.err.toString()).isZero();
        assertImported();
    }

    @Test
    void anImageMayBeRenamedDuringItsImport() throws Exception {
        assertThat(importWhile("qcow2", "mv %s other")).as(cluster.err.toString()).isZero();
        assertThat(Arrays.mismatch(cluster.imported, Files.readAllBytes(files.resolve("big"))))
                .isEqualTo(-1);
    }
}
