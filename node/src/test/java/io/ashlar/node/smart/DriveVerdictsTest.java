package io.ashlar.node.smart;

import static io.ashlar.node.smart.Reports.attributes;
import static io.ashlar.node.smart.Reports.health;
import static io.ashlar.node.smart.Reports.nvme;
import static io.ashlar.node.smart.Reports.selfTests;
import static io.ashlar.node.smart.Reports.statistics;
import static io.ashlar.node.smart.Reports.wear;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Protects the verdicts from the ways in which real drives' firmware differs. */
class DriveVerdictsTest {
    private static final String PASSED = health(true);
    private static final String SSD = "'rotation_rate': 0";
    private static final String HDD = "'rotation_rate': 7200";

    private static Schemas.Disk read(String... fields) {
        return SmartReport.read(
                        "sda",
                        JsonMapper.shared().readTree(Reports.collected(fields)),
                        Instant.EPOCH)
                .disk();
    }

    private static String status(String... fields) {
        return read(fields).status();
    }

    @Test
    void theStatisticsShowWearThatAnAttributeHides() {
        assertThat(
                        read(
                                SSD,
                                PASSED,
                                wear(131),
                                attributes("202 Percent_Lifetime_Remain - 225 1 131")))
                .extracting(Schemas.Disk::status, Schemas.Disk::wearPercent)
                .containsExactly("WORN", 131L);
    }

    @Test
    void anAttributeThatCountsUpIsNoWear() {
        assertThat(read(SSD, PASSED, wear(2), attributes("230 Media_Wearout_Indicator - 2 0 9")))
                .extracting(Schemas.Disk::status, Schemas.Disk::wearPercent)
                .containsExactly("OK", 2L);
    }

    @Test
    void withoutStatisticsTheWearIsUnknownAlsoIfSmartctlGuessesIt() {
        assertThat(
                        read(
                                SSD,
                                PASSED,
                                attributes("231 SSD_Life_Left - 1 0 99"),
                                "'endurance_used': {'current_percent': 99}"))
                .extracting(Schemas.Disk::status, Schemas.Disk::wearPercent)
                .containsExactly("UNKNOWN", null);
        assertThat(status(HDD, PASSED)).isEqualTo("OK");
    }

    @Test
    void theHighestWearCountsOnlyIfAnAttributeConfirmsIt() {
        assertThat(
                        status(
                                SSD,
                                PASSED,
                                wear(255),
                                attributes("233 Media_Wearout_Indicator - 100 0 0")))
                .isEqualTo("UNKNOWN");
        assertThat(
                        status(
                                SSD,
                                PASSED,
                                wear(255),
                                attributes("233 Media_Wearout_Indicator - 1 0 0")))
                .isEqualTo("WORN");
    }

    @Test
    void aHardDiskHasNoWear() {
        assertThat(
                        read(HDD, PASSED, wear(97), "'endurance_used': {'current_percent': 97}")
                                .wearPercent())
                .isNull();
    }

    @Test
    void errorsComeFromTheStatistics() {
        assertThat(
                        read(
                                        HDD,
                                        PASSED,
                                        statistics(4, 8, 3),
                                        attributes("187 Reported_Uncorrect - 100 0 0"))
                                .problem())
                .isEqualTo("it has had 3 media errors");
        assertThat(read(HDD, PASSED, statistics(3, 0x38, 8)).mediaErrors()).isEqualTo(8);
        assertThat(
                        status(
                                SSD,
                                PASSED,
                                statistics(4, 8, 0, 7, 8, 1),
                                attributes("187 Uncorrectable_Error_Cnt P 117 50 4711")))
                .isEqualTo("OK");
    }

    @Test
    void aRawValueWithSeveralFieldsIsNoCount() {
        assertThat(status(HDD, PASSED, attributes("5 Reallocated_Sector_Ct P 100 24 0 (2000 0)")))
                .isEqualTo("OK");
        assertThat(status(HDD, PASSED, attributes("187 Reported_Uncorrect - 100 0 210453397504")))
                .isEqualTo("OK");
        assertThat(status(HDD, PASSED, attributes("197 Current_Pending_Sector - 1 0 4294967295")))
                .isEqualTo("WORN");
    }

    @Test
    void anAttributeAtItsThresholdIsNamed() {
        assertThat(read(HDD, PASSED, attributes("22 Helium_Level P 20 25 20")))
                .extracting(Schemas.Disk::status, Schemas.Disk::problem)
                .containsExactly("FAILING", "its attribute Helium_Level has reached its threshold");
        assertThat(status(HDD, PASSED, attributes("184 End-to-End_Error - 97 99 3")))
                .isEqualTo("WORN");
        assertThat(status(HDD, PASSED, attributes("183 Unknown_Attribute - 100 100 5")))
                .isEqualTo("OK");
    }

    @Test
    void aFailedSelfTestCountsUntilAnEqualOrLongerOnePasses() {
        assertThat(status(PASSED, selfTests("standard", 1, 5))).isEqualTo("FAILING");
        assertThat(status(PASSED, selfTests("extended", 2, 7))).isEqualTo("WORN");
        assertThat(status(PASSED, selfTests("extended", 2, 15, 2, 1, 1, 0, 2, 7)))
                .isEqualTo("WORN");
        assertThat(status(PASSED, selfTests("extended", 2, 7, 1, 6))).isEqualTo("FAILING");
        assertThat(status(PASSED, selfTests("extended", 130, 0, 1, 5))).isEqualTo("OK");
        assertThat(status(PASSED, selfTests("extended", 1, 0, 1, 5))).isEqualTo("OK");
    }

    @Test
    void selfTestsOfNvmeAndScsiCount() {
        String nvmeTest =
                "'nvme_self_test_log': {'table': [null, {'self_test_code': {'value': 1}, 'self_test_result': {'value': %d}}]}";
        assertThat(status(nvme(0, 0, 0), nvmeTest.formatted(7))).isEqualTo("FAILING");
        assertThat(status(nvme(0, 0, 0), nvmeTest.formatted(2))).isEqualTo("OK");
        String scsiTest =
                "'scsi_self_test_%d': {'code': {'value': 2}, 'result': {'value': %d}, 'sense_key': {'value': %d}}";
        assertThat(status(PASSED, scsiTest.formatted(0, 5, 4))).isEqualTo("FAILING");
        assertThat(status(PASSED, scsiTest.formatted(0, 7, 3))).isEqualTo("WORN");
        assertThat(status(PASSED, scsiTest.formatted(0, 0, 0), scsiTest.formatted(1, 5, 4)))
                .isEqualTo("OK");
    }

    @Test
    void theEndOfTheRatedEnduranceIsNoFailure() {
        assertThat(status(nvme(4, 100, 0))).isEqualTo("WORN");
        assertThat(status(nvme(6, 140, 0))).isEqualTo("WORN");
        assertThat(
                        status(
                                SSD,
                                health(false),
                                wear(100),
                                attributes("231 Temperature_Celsius P 1 10 0")))
                .isEqualTo("WORN");
        assertThat(
                        status(
                                SSD,
                                health(false),
                                wear(100),
                                attributes("202 Unknown_SSD_Attribute - 0 1 100")))
                .isEqualTo("WORN");
        assertThat(
                        status(
                                SSD,
                                health(false),
                                wear(100),
                                attributes("202 Percent_Lifetime_Remain - 0 1 100")))
                .isEqualTo("WORN");
        assertThat(status("'smart_status': {'passed': false, 'scsi': {'asc': 93, 'ascq': 115}}"))
                .isEqualTo("WORN");
    }

    @Test
    void errorsOrOtherWarningsAtTheEndOfTheEnduranceAreAFailure() {
        assertThat(status(nvme(4, 100, 1))).isEqualTo("FAILING");
        assertThat(status(nvme(4, 40, 0))).isEqualTo("FAILING");
        assertThat(
                        status(
                                SSD,
                                health(false),
                                wear(100),
                                attributes("202 Unknown_SSD_Attribute P 1 10 16")))
                .isEqualTo("FAILING");
        assertThat(status(nvme(12, 100, 0))).isEqualTo("FAILING");
        assertThat(
                        status(
                                SSD,
                                health(false),
                                wear(100),
                                attributes(
                                        "177 Wear_Leveling_Count P 1 5 9000",
                                        "170 Available_Reservd_Space P 9 10 0")))
                .isEqualTo("FAILING");
    }

    @Test
    void heatIsNoFailure() {
        for (String report :
                List.of(
                        nvme(2, 0, 0),
                        "'smart_status': {'passed': false, 'scsi': {'asc': 11, 'ascq': 1}}",
                        health(false)
                                + ", "
                                + attributes("190 Airflow_Temperature_Cel P 43 45 57"))) {
            assertThat(read(report, "'temperature': {'current': 57}"))
                    .extracting(Schemas.Disk::status, Schemas.Disk::hot)
                    .as(report)
                    .containsExactly("OK", true);
        }
    }

    @Test
    void theTemperatureLimitIsTheDrivesOwn() {
        String temperature = "'temperature': {'current': %d, 'op_limit_max': %d, 'limit_max': %d}";
        assertThat(read(PASSED, temperature.formatted(55, 55, 70)).hot()).isTrue();
        assertThat(read(PASSED, temperature.formatted(30, 0, 65)).temperatureLimitCelsius())
                .isEqualTo(65);
        assertThat(read(PASSED, temperature.formatted(30, 0, 0)).temperatureLimitCelsius())
                .isEqualTo(70);
        assertThat(read(nvme(0, 0, 0), "'temperature': {'current': 72}"))
                .extracting(Schemas.Disk::hot, Schemas.Disk::temperatureLimitCelsius)
                .containsExactly(false, null);
    }

    @Test
    void aTemperatureAttributeThatFailsWhenColdIsIgnored() {
        assertThat(
                        read(
                                PASSED,
                                "'temperature': {'current': 24}",
                                attributes("190 Airflow_Temperature_Cel P 24 69 24")))
                .extracting(Schemas.Disk::status, Schemas.Disk::hot)
                .containsExactly("OK", false);
    }
}
