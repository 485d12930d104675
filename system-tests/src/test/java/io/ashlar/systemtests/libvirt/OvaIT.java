package io.ashlar.systemtests.libvirt;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.QemuImg;
import io.ashlar.systemtests.cluster.WithCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A real cluster gets all disks of an OVA or none. The tests in {@code cli} cover the formats. */
@ExtendWith(WithCluster.class)
@Tag("integrations")
@Tag("needs.qemu-utils")
@Tag("needs.qemu-block-extra")
final class OvaIT {
    private static final int MIB = 1 << 20;
    private static final String DESCRIPTOR =
            """
            <Envelope>
              <File id='a' href='a.vmdk'/><File id='b' href='b.qcow2'/>
              <Disk diskId='a' fileRef='a' capacity='3145728'/>
              <Disk diskId='b' fileRef='b' capacity='3145728'/>
              <Disk diskId='empty' capacity='2' capacityAllocationUnits='byte * 2^20'/>
            </Envelope>
            """;
    private static final String PACK =
            """
            cd "$0"
            qemu-img convert -f raw -O vmdk -o subformat=streamOptimized 1.raw a.vmdk
            qemu-img convert -f raw -O qcow2 2.raw b.qcow2
            sha256sum --tag vm.ovf a.vmdk b.qcow2 > vm.mf
            tar -cf good.ova vm.ovf vm.mf a.vmdk b.qcow2
            qemu-img convert -f raw -O qcow2 1.raw b.qcow2
            tar -cf bad.ova vm.ovf vm.mf a.vmdk b.qcow2
            """;

    @Test
    void allDisksArriveOrNone(DevCluster cluster, @TempDir Path files) throws Exception {
        Files.write(files.resolve("1.raw"), diskWithAHole(1));
        Files.write(files.resolve("2.raw"), diskWithAHole(2));
        Files.write(files.resolve("3.raw"), new byte[2 * MIB]);
        Files.writeString(files.resolve("vm.ovf"), DESCRIPTOR);
        Program.run(Duration.ofMinutes(1), "sh", "-ec", PACK, files.toString()).orThrow();

        Program.Result refused = importAll(cluster, files.resolve("bad.ova"));
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.errors()).contains("nothing was changed", "b.qcow2 does not match");
        assertThat(cluster.api(1).volumes())
                .noneMatch(volume -> volume.path("name").asString().startsWith("ova"));

        importAll(cluster, files.resolve("good.ova")).orThrow();
        for (int disk = 1; disk <= 3; disk++) {
            String volume = "ova-" + disk;
            cluster.ashlar(1, "volume", "map", volume, "--any-host").orThrow();
            int lun = cluster.api(1).volume(volume).path("anyHostLun").asInt();
            QemuImg.convert(cluster.url(1, lun), files.resolve(volume).toString());
            assertThat(files.resolve(volume)).hasSameBinaryContentAs(files.resolve(disk + ".raw"));
        }
    }

    private static Program.Result importAll(DevCluster cluster, Path ova) throws Exception {
        return cluster.ashlar(1, "volume", "import", ova.toString(), "ova", "--all-disks");
    }

    private static byte[] diskWithAHole(long seed) {
        byte[] disk = new byte[3 * MIB];
        new SplittableRandom(seed).nextBytes(disk);
        Arrays.fill(disk, MIB, 2 * MIB, (byte) 0);
        return disk;
    }
}
