package io.ashlar.node.smart;

import io.ashlar.api.Schemas;
import io.ashlar.common.PrintableText;
import io.ashlar.control.checks.DiskChecks;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Interprets the output of {@code smartctl --json} for an ATA, SCSI or NVMe disk. */
final class SmartReport {
    private static final int WORN_PERCENT = 90;

    /** A few reallocated sectors are normal; many predict a failure. */
    private static final int REALLOCATED_MAX = 50;

    /** The limit for an ATA or SCSI disk that reports none. An NVMe disk warns by itself. */
    private static final long CELSIUS_LIMIT_DEFAULT = 70;

    /** Lower limits are unset fields, or recommendations far below what the disk is rated for. */
    static final long CELSIUS_LIMIT_MIN = 45;

    /** The highest wear that a disk can report. Some ATA SSDs report it from their first day. */
    private static final long WEAR_PERCENT_MAX = 255;

    private static final int NVME_TEMPERATURE_WARNING = 2;
    private static final int NVME_RELIABILITY_WARNING = 4;

    /** SCSI's ASC and ASCQ: the warnings about temperature, and "endurance limit met". */
    private static final Set<Integer> SCSI_TEMPERATURE =
            Set.of(0x0B01, 0x0B0A, 0x0B0B, 0x0B0C, 0x0B0D);

    private static final int SCSI_ENDURANCE = 0x5D73;

    /** The bit of smartctl's exit status for a command that failed. */
    private static final int COMMAND_FAILED = 4;

    private static final int TEXT_MAX = 120;

    private final JsonNode json;
    private final JsonNode nvme;
    private final AtaLogs ata;
    private final int nvmeWarning;
    private final int scsiWarning;
    private final SelfTests.Result selfTest;

    private SmartReport(JsonNode json) {
        this.json = json;
        this.nvme = json.path("nvme_smart_health_information_log");
        this.ata = new AtaLogs(json);
        this.nvmeWarning = nvme.path("critical_warning").asInt(0);
        this.scsiWarning =
                json.at("/smart_status/scsi/asc").asInt(0) << 8
                        | json.at("/smart_status/scsi/ascq").asInt(0);
        this.selfTest = SelfTests.worst(json);
    }

    /**
     * @param collected the collector's file: {@code slot}, and the output of {@code smartctl}
     */
    static Reading read(String name, JsonNode collected, Instant reportedAt) {
        SmartReport report = new SmartReport(collected.path("smartctl"));
        return new Reading(
                report.disk(name, text(collected.path("slot")), reportedAt), report.extent());
    }

    private Reading.Extent extent() {
        if (!json.at("/smart_status/passed").isBoolean()) {
            return failure() == null && damage() == null
                    ? Reading.Extent.NONE
                    : Reading.Extent.PARTIAL;
        }
        return (json.at("/smartctl/exit_status").asInt(0) & COMMAND_FAILED) == 0
                ? Reading.Extent.COMPLETE
                : Reading.Extent.PARTIAL;
    }

    private Schemas.Disk disk(String name, @Nullable String slot, Instant reportedAt) {
        String status = DiskChecks.FAILING;
        String problem = failure();
        if (problem == null) {
            status = DiskChecks.WORN;
            problem = damage();
        }
        if (problem == null) {
            problem = doubt();
            status = problem == null ? DiskChecks.OK : DiskChecks.UNKNOWN;
        }
        Long celsius = atLeast(1, json.at("/temperature/current"));
        Long limit = celsius == null ? null : celsiusLimit();
        return new Schemas.Disk(
                name,
                status,
                problem,
                first(text(json.path("model_name")), text(json.path("scsi_model_name"))),
                text(json.path("serial_number")),
                slot,
                wear(),
                number(nvme.path("available_spare")),
                mediaErrors(),
                reallocated(),
                celsius,
                limit,
                reportedAt.truncatedTo(ChronoUnit.SECONDS).toString(),
                warnsOfTemperature() || (celsius != null && limit != null && celsius >= limit),
                null);
    }

    /** Why the disk predicts its failure, or null. */
    private @Nullable String failure() {
        Long spare = number(nvme.path("available_spare"));
        if (spare != null && spare < nvme.path("available_spare_threshold").asLong(0)) {
            return "only " + spare + " % of its spare blocks are left";
        }
        for (AtaLogs.Attribute each : ata.atThreshold()) {
            if (each.predictsFailure() && !isHeatOrWear(each)) {
                return describe(each);
            }
        }
        if (selfTest == SelfTests.Result.FAILED) {
            return "it has failed a self-test";
        }
        return json.at("/smart_status/passed").asBoolean(true) || failsOnlyByHeatOrWear()
                ? null
                : "it fails its own health check";
    }

    /**
     * Disks also fail their health check while they are hot, and at their rated wear, which all
     * disks of a batch reach together. They still work then.
     */
    private boolean failsOnlyByHeatOrWear() {
        if (nvme.isObject()) {
            int others = nvmeWarning & ~NVME_TEMPERATURE_WARNING;
            return others == 0
                    ? nvmeWarning != 0
                    : others == NVME_RELIABILITY_WARNING
                            && nvme.path("percentage_used").asLong(0) >= 100
                            && !hasMediaErrors();
        }
        if (scsiWarning != 0) {
            return SCSI_TEMPERATURE.contains(scsiWarning)
                    || (scsiWarning == SCSI_ENDURANCE && !hasMediaErrors());
        }
        List<AtaLogs.Attribute> causes = ata.atThreshold();
        return !causes.isEmpty() && causes.stream().allMatch(this::isHeatOrWear);
    }

    /** Some attributes of endurance also fall when the spare blocks run out early. */
    private boolean isHeatOrWear(AtaLogs.Attribute attribute) {
        Long wear = wear();
        boolean isWear =
                wear == null
                        ? attribute.isEndurance()
                        : wear >= WORN_PERCENT
                                && (attribute.isEndurance() || attribute.mayBeEndurance());
        return attribute.isTemperature() || (isWear && !hasMediaErrors());
    }

    private @Nullable String damage() {
        Long wear = wear();
        Long reallocated = reallocated();
        if (hasMediaErrors()) {
            return "it has had " + mediaErrors() + " media errors";
        }
        if (selfTest == SelfTests.Result.UNREADABLE_BLOCK) {
            return "a self-test has found an unreadable block";
        }
        if (wear != null && wear >= WORN_PERCENT) {
            return wear + " % of its endurance is used";
        }
        if (scsiWarning == SCSI_ENDURANCE) {
            return "its endurance is used up";
        }
        if (reallocated != null && reallocated > REALLOCATED_MAX) {
            return "it has reallocated " + reallocated + " sectors";
        }
        return ata.atThreshold().stream()
                .filter(each -> !each.isTemperature())
                .map(SmartReport::describe)
                .findFirst()
                .orElse(null);
    }

    private static String describe(AtaLogs.Attribute attribute) {
        return "its attribute " + attribute.name() + " has reached its threshold";
    }

    /** Why the health of a disk without a known problem is uncertain, or null. */
    private @Nullable String doubt() {
        if (!json.at("/smart_status/passed").isBoolean()) {
            return Objects.requireNonNullElse(
                    text(json.at("/smartctl/messages/0/string")),
                    "the disk does not support SMART");
        }
        if (wear() == null && ata.enduranceUsed() != null) {
            return "it passes its health check, but its statistics and its attributes disagree on its wear";
        }
        return wear() == null && json.path("rotation_rate").asInt(-1) == 0
                ? "it passes its health check, but has no statistics of its wear"
                : null;
    }

    /** Not smartctl's {@code endurance_used}, which may be a guess from an attribute. */
    private @Nullable Long wear() {
        Long used = ata.enduranceUsed();
        if (used != null) {
            return used < WEAR_PERCENT_MAX || ata.confirmsWear() ? used : null;
        }
        return first(
                number(nvme.path("percentage_used")),
                number(json.path("scsi_percentage_used_endurance_indicator")));
    }

    private boolean hasMediaErrors() {
        Long errors = mediaErrors();
        return errors != null && errors > 0;
    }

    private @Nullable Long mediaErrors() {
        JsonNode scsi = json.path("scsi_error_counter_log");
        Stream<Long> counts =
                Stream.of(
                                nvme.path("media_errors"),
                                scsi.at("/read/total_uncorrected_errors"),
                                scsi.at("/write/total_uncorrected_errors"),
                                scsi.at("/verify/total_uncorrected_errors"))
                        .filter(JsonNode::isIntegralNumber)
                        .map(count -> count.asLong(Long.MAX_VALUE));
        return Stream.concat(counts, ata.errorCounts()).max(Comparator.naturalOrder()).orElse(null);
    }

    private @Nullable Long reallocated() {
        return first(number(json.path("scsi_grown_defect_list")), ata.reallocatedSectors());
    }

    private boolean warnsOfTemperature() {
        return (nvmeWarning & NVME_TEMPERATURE_WARNING) != 0
                || SCSI_TEMPERATURE.contains(scsiWarning)
                || ata.exceededCelsius() != null;
    }

    private @Nullable Long celsiusLimit() {
        Long limit = ata.exceededCelsius();
        for (String field : List.of("op_limit_max", "drive_trip", "limit_max")) {
            limit = first(limit, atLeast(CELSIUS_LIMIT_MIN, json.path("temperature").path(field)));
        }
        return nvme.isObject() ? limit : first(limit, CELSIUS_LIMIT_DEFAULT);
    }

    private static @Nullable Long atLeast(long least, JsonNode node) {
        Long number = number(node);
        return number != null && number >= least ? number : null;
    }

    private static <T> @Nullable T first(@Nullable T one, @Nullable T other) {
        return one != null ? one : other;
    }

    static @Nullable Long number(JsonNode node) {
        return node.isIntegralNumber() && node.canConvertToLong() ? node.longValue() : null;
    }

    static @Nullable String text(JsonNode node) {
        String text = node.isString() ? node.stringValue().strip() : "";
        return text.isEmpty()
                ? null
                : PrintableText.escape(text.substring(0, Math.min(text.length(), TEXT_MAX)));
    }
}
