package io.ashlar.node.smart;

import io.ashlar.api.Schemas;
import io.ashlar.common.PrintableText;
import io.ashlar.control.checks.DiskChecks;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Interprets what {@code smartctl --json} says of an ATA, SCSI or NVMe disk. */
final class SmartReport {
    private static final int WORN_PERCENT = 90;

    /** A few reallocated sectors are normal; many predict a failure. */
    private static final int REALLOCATED_MAX = 50;

    /** The limit for a disk that reports none. */
    private static final long CELSIUS_MAX = 70;

    /** The bit of NVMe's critical warning that is only about temperature. */
    private static final int NVME_TEMPERATURE_WARNING = 2;

    private static final int TEXT_MAX = 120;

    private final JsonNode json;
    private final JsonNode nvme;

    private SmartReport(JsonNode json) {
        this.json = json;
        this.nvme = json.path("nvme_smart_health_information_log");
    }

    /**
     * @param collected the collector's file: {@code slot}, and the output of {@code smartctl}
     */
    static Schemas.Disk read(String name, JsonNode collected, Instant reportedAt) {
        return new SmartReport(collected.path("smartctl"))
                .disk(name, text(collected.path("slot")), reportedAt);
    }

    static Schemas.Disk unknown(String name, String reason) {
        return new Schemas.Disk(
                name,
                DiskChecks.UNKNOWN,
                reason,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    private Schemas.Disk disk(String name, @Nullable String slot, Instant reportedAt) {
        String status = DiskChecks.FAILING;
        String problem = failure();
        if (problem == null) {
            status = DiskChecks.WORN;
            problem = damage();
        }
        if (problem == null) {
            boolean hasVerdict = json.at("/smart_status/passed").isBoolean();
            status = hasVerdict ? DiskChecks.OK : DiskChecks.UNKNOWN;
            problem =
                    hasVerdict
                            ? null
                            : Objects.requireNonNullElse(
                                    text(json.at("/smartctl/messages/0/string")),
                                    "the disk does not support SMART");
        }
        Long celsius = number(json.at("/temperature/current"));
        boolean hasCelsius = celsius != null && celsius > 0;
        Long limit =
                first(
                        number(json.at("/temperature/op_limit_max")),
                        number(json.at("/temperature/drive_trip")));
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
                hasCelsius ? celsius : null,
                hasCelsius ? Long.valueOf(limit == null || limit <= 0 ? CELSIUS_MAX : limit) : null,
                reportedAt.truncatedTo(ChronoUnit.SECONDS).toString());
    }

    /** Why the disk predicts its failure, or null. */
    private @Nullable String failure() {
        Long spare = number(nvme.path("available_spare"));
        if (spare != null && spare < nvme.path("available_spare_threshold").asLong(0)) {
            return "only " + spare + " % of its spare blocks are left";
        }
        if (json.at("/smart_status/passed").asBoolean(true)
                || nvme.path("critical_warning").asInt(0) == NVME_TEMPERATURE_WARNING) {
            return null;
        }
        return "it fails its own health check";
    }

    private @Nullable String damage() {
        Long errors = mediaErrors();
        Long wear = wear();
        Long reallocated = reallocated();
        if (errors != null && errors > 0) {
            return "it has had " + errors + " media errors";
        }
        if (wear != null && wear >= WORN_PERCENT) {
            return wear + " % of its endurance is used";
        }
        return reallocated != null && reallocated > REALLOCATED_MAX
                ? "it has reallocated " + reallocated + " sectors"
                : null;
    }

    private @Nullable Long wear() {
        Long used =
                first(
                        number(nvme.path("percentage_used")),
                        first(
                                number(json.path("scsi_percentage_used_endurance_indicator")),
                                number(json.at("/endurance_used/current_percent"))));
        // The normalized values of these attributes count down from 100.
        Long left =
                number(
                        attribute(
                                        "Wear_Leveling_Count",
                                        "Media_Wearout_Indicator",
                                        "Percent_Lifetime_Remain",
                                        "SSD_Life_Left")
                                .path("value"));
        return used != null || left == null || left > 100 ? used : Long.valueOf(100 - left);
    }

    private @Nullable Long mediaErrors() {
        JsonNode scsi = json.path("scsi_error_counter_log");
        return Stream.of(
                        nvme.path("media_errors"),
                        scsi.at("/read/total_uncorrected_errors"),
                        scsi.at("/write/total_uncorrected_errors"),
                        attribute("Reported_Uncorrect", "Uncorrectable_Error_Cnt").at("/raw/value"),
                        attribute("Current_Pending_Sector").at("/raw/value"),
                        attribute("Offline_Uncorrectable").at("/raw/value"))
                .filter(JsonNode::isIntegralNumber)
                .map(count -> count.asLong(Long.MAX_VALUE))
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    private @Nullable Long reallocated() {
        return first(
                number(json.path("scsi_grown_defect_list")),
                number(attribute("Reallocated_Sector_Ct").at("/raw/value")));
    }

    /** By name, because vendors use the same ids for different things. */
    private JsonNode attribute(String... names) {
        for (JsonNode attribute : json.at("/ata_smart_attributes/table")) {
            if (List.of(names).contains(attribute.path("name").asString(""))) {
                return attribute;
            }
        }
        return MissingNode.getInstance();
    }

    private static <T> @Nullable T first(@Nullable T one, @Nullable T other) {
        return one != null ? one : other;
    }

    private static @Nullable Long number(JsonNode node) {
        return node.isIntegralNumber() && node.canConvertToLong() ? node.longValue() : null;
    }

    private static @Nullable String text(JsonNode node) {
        String text = node.isString() ? node.stringValue().strip() : "";
        return text.isEmpty()
                ? null
                : PrintableText.escape(text.substring(0, Math.min(text.length(), TEXT_MAX)));
    }
}
