package io.ashlar.node.smart;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Interprets the self-test log of an ATA, SCSI or NVMe disk. */
final class SelfTests {
    /** In ascending order of severity. */
    enum Result {
        /** Also a test that was aborted, or is still running. */
        NONE,
        PASSED,
        UNREADABLE_BLOCK,
        FAILED
    }

    /** The same in all three protocols. */
    private static final int EXTENDED = 2;

    private static final int ATA_CAPTIVE = 0x80;
    private static final int SCSI_FOREGROUND = 4;
    private static final int SCSI_ENTRIES = 20;
    private static final int SCSI_MEDIUM_ERROR = 3;

    private record Test(int kind, Result result) {}

    private SelfTests() {}

    /** The worst result that no later extended test, or test of the same kind, has outdated. */
    static Result worst(JsonNode report) {
        Set<Integer> passed = new HashSet<>();
        Result worst = Result.NONE;
        for (Test test : newestFirst(report)) {
            boolean isOutdated = passed.contains(EXTENDED) || passed.contains(test.kind());
            if (!isOutdated && test.result().compareTo(worst) > 0) {
                worst = test.result();
            }
            if (test.result() == Result.PASSED) {
                passed.add(test.kind());
            }
        }
        return worst;
    }

    private static List<Test> newestFirst(JsonNode report) {
        JsonNode ata = report.at("/ata_smart_self_test_log/extended/table");
        if (ata.isEmpty()) {
            ata = report.at("/ata_smart_self_test_log/standard/table");
        }
        List<Test> tests = new ArrayList<>();
        ata.forEach(entry -> tests.add(ata(entry)));
        report.at("/nvme_self_test_log/table").forEach(entry -> tests.add(nvme(entry)));
        for (int i = 0; i < SCSI_ENTRIES; i++) {
            tests.add(scsi(report.path("scsi_self_test_" + i)));
        }
        return tests;
    }

    /** The codes are those of ACS-3, "Self-test execution status". */
    private static Test ata(JsonNode entry) {
        return new Test(
                entry.at("/type/value").asInt(0) & ~ATA_CAPTIVE,
                switch (entry.at("/status/value").asInt(-1) >> 4) {
                    case 0 -> Result.PASSED;
                    case 7 -> Result.UNREADABLE_BLOCK;
                    case 3, 4, 5, 6, 8 -> Result.FAILED;
                    default -> Result.NONE;
                });
    }

    /** The codes are those of NVMe's Device Self-test log page. */
    private static Test nvme(JsonNode entry) {
        return new Test(
                entry.at("/self_test_code/value").asInt(0),
                switch (entry.at("/self_test_result/value").asInt(-1)) {
                    case 0 -> Result.PASSED;
                    case 5, 6, 7 -> Result.FAILED;
                    default -> Result.NONE;
                });
    }

    /** The codes are those of SPC-4's Self-Test Results log page. */
    private static Test scsi(JsonNode entry) {
        boolean isMediumError = entry.at("/sense_key/value").asInt(0) == SCSI_MEDIUM_ERROR;
        return new Test(
                entry.at("/code/value").asInt(0) & ~SCSI_FOREGROUND,
                switch (entry.at("/result/value").asInt(-1)) {
                    case 0 -> Result.PASSED;
                    case 3, 4, 5, 6, 7 -> isMediumError ? Result.UNREADABLE_BLOCK : Result.FAILED;
                    default -> Result.NONE;
                });
    }
}
