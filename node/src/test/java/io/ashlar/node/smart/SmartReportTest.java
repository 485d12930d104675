package io.ashlar.node.smart;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Protects the verdicts on disks. The reports are those of {@code collect-smart} with smartctl 7.4,
 * on QEMU's emulated disks.
 */
class SmartReportTest {
    @TempDir private Path directory;

    /**
     * @param change "FROM>TO", to replace in the report
     */
    private Schemas.Disk read(String report, @Nullable String change, String sequence)
            throws IOException {
        String text =
                Files.readString(Path.of("src/test/resources/smart", report + ".json"))
                        .replaceFirst("\"diskseq\": \"\\d+\"", "\"diskseq\": \"7\"");
        if (change != null) {
            String[] parts = change.replace('`', '"').split(">", -1);
            assertThat(text).containsPattern(parts[0]);
            text = text.replaceFirst(parts[0], parts[1]);
        }
        Files.writeString(directory.resolve("sdx.json"), text);
        Path disk = Files.createDirectories(directory.resolve("sdx"));
        Files.writeString(disk.resolve("diskseq"), sequence + "\n");
        return new SmartReports(directory).read(disk).disk();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nvme | | OK | NV0001 |",
                "nvme-failing | | FAILING | NV0002 | it fails its own health check",
                "nvme-failing | `critical_warning`:4>`critical_warning`:2 | OK | NV0002 |",
                "nvme | `available_spare_threshold`:0>`available_spare_threshold`:10 | FAILING | NV0001 | only 0 % of its spare blocks are left",
                "nvme | `percentage_used`:0>`percentage_used`:93 | WORN | NV0001 | 93 % of its endurance is used",
                "nvme | `media_errors`:0>`media_errors`:2 | WORN | NV0001 | it has had 2 media errors",
                "ata | | OK | ATA0001 |",
                "ata | `passed`:true>`passed`:false | FAILING | ATA0001 | it fails its own health check",
                "ata | Spin_Up_Time>Current_Pending_Sector | WORN | ATA0001 | it has had 16 media errors",
                "ata | Start_Stop_Count>Reallocated_Sector_Ct | WORN | ATA0001 | it has reallocated 100 sectors",
                "scsi | | UNKNOWN | SCSI0001 | the disk does not support SMART",
                "virtio | | UNKNOWN | | /dev/vda: Unable to detect device type"
            })
    void judgesADisk(String report, String change, String status, String serial, String problem)
            throws IOException {
        assertThat(read(report, change, "7"))
                .extracting(Schemas.Disk::status, Schemas.Disk::serial, Schemas.Disk::problem)
                .containsExactly(status, serial, problem);
    }

    @Test
    void readsTheIdentityAndTheTemperature() throws IOException {
        assertThat(read("ata", "`slot`: ``>`slot`: `Slot 04`", "7"))
                .extracting(
                        Schemas.Disk::model, Schemas.Disk::slot, Schemas.Disk::temperatureCelsius)
                .containsExactly("QEMU HARDDISK", "Slot 04", 31L);
        assertThat(read("scsi", null, "7").temperatureLimitCelsius()).isNull();
        assertThat(read("ata", "ATA0001>A\\\\u001b[2J", "7").serial())
                .startsWith("A")
                .doesNotContain("\u001b");
    }

    @Test
    void ignoresTheReportOfAnEarlierDiskWithTheSameName() throws IOException {
        assertThat(read("nvme-failing", null, "8"))
                .extracting(Schemas.Disk::status, Schemas.Disk::serial)
                .containsExactly("UNKNOWN", null);
    }

    @Test
    void aDamagedReportIsNoVerdict() throws IOException {
        assertThat(read("nvme", "`smart_status.*>", "7").status()).isEqualTo("UNKNOWN");
    }
}
