package io.ashlar.node.smart;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The device statistics and the attributes of an ATA disk; empty for other disks. The statistics
 * are standardized (ACS-3, log 04h). Vendors define the attributes, and give the same name to
 * values that count up, count down or wrap around.
 */
final class AtaLogs {
    private static final int ROTATING_MEDIA_PAGE = 3;
    private static final int PENDING_SECTORS = 0x38;
    private static final int ERRORS_PAGE = 4;
    private static final int UNCORRECTABLE_ERRORS = 8;
    private static final int SOLID_STATE_PAGE = 7;
    private static final int ENDURANCE_USED = 8;

    /** The usual normalized value of a new disk. */
    private static final int VALUE_NEW = 100;

    private static final int VALUE_WORN = 10;

    /** With an intact normalized value, a larger raw value is a rate, or several fields. */
    private static final long COUNT_MAX = 0xFFFF;

    /** The attributes whose normalized value is usually 100 minus the temperature. */
    private static final Set<Integer> TEMPERATURE_IDS = Set.of(190, 194);

    private static final Set<Integer> ENDURANCE_IDS = Set.of(173, 177, 231, 233);
    private static final int LIFETIME_ID = 202;

    private static final Pattern FIRST_NUMBER = Pattern.compile("\\d{1,18}\\b");

    /**
     * @param value the normalized value, which falls towards the threshold
     * @param raw the first field of the raw value
     */
    record Attribute(
            int id,
            String name,
            int value,
            int threshold,
            long raw,
            boolean predictsFailure,
            boolean failsNow) {
        boolean isEndurance() {
            return name.contains("Wear") || name.contains("Life");
        }

        /** Whether it probably measures endurance, on a model that smartctl does not know. */
        boolean mayBeEndurance() {
            // Samsung's 202 is a pre-failure attribute, and shows that the disk refuses writes.
            return (name.startsWith("Unknown") || name.startsWith("Temperature"))
                    && (ENDURANCE_IDS.contains(id) || (id == LIFETIME_ID && !predictsFailure));
        }

        boolean isTemperature() {
            return TEMPERATURE_IDS.contains(id);
        }

        /** Some thresholds equal the initial value, or belong to another scale of temperature. */
        private boolean hasReachedThreshold() {
            return failsNow
                    && (isTemperature()
                            ? Math.abs(VALUE_NEW - value - raw) <= 1
                                    && VALUE_NEW - threshold >= SmartReport.CELSIUS_LIMIT_MIN
                            : value != VALUE_NEW || threshold != VALUE_NEW);
        }
    }

    private final JsonNode pages;
    private final boolean isRotating;
    private final List<Attribute> attributes;

    AtaLogs(JsonNode report) {
        this.pages = report.at("/ata_device_statistics/pages");
        this.isRotating = report.path("rotation_rate").asInt(0) > 0;
        this.attributes =
                report.at("/ata_smart_attributes/table")
                        .valueStream()
                        .map(AtaLogs::attribute)
                        .toList();
    }

    private static Attribute attribute(JsonNode json) {
        Matcher first = FIRST_NUMBER.matcher(json.at("/raw/string").asString(""));
        return new Attribute(
                json.path("id").asInt(0),
                Objects.requireNonNullElse(SmartReport.text(json.path("name")), ""),
                json.path("value").asInt(VALUE_NEW),
                json.path("thresh").asInt(0),
                first.lookingAt() ? Long.parseLong(first.group()) : json.at("/raw/value").asLong(0),
                json.at("/flags/prefailure").asBoolean(false),
                json.path("when_failed").asString("").equals("now"));
    }

    /** The percentage of the rated endurance. Some hard disks have other data in that place. */
    @Nullable Long enduranceUsed() {
        return isRotating ? null : statistic(SOLID_STATE_PAGE, ENDURANCE_USED);
    }

    /** Whether an attribute that counts down agrees that the endurance is used up. */
    boolean confirmsWear() {
        return attributes.stream()
                .anyMatch(each -> each.isEndurance() && each.value() <= VALUE_WORN);
    }

    /** Counts of uncorrectable errors and of pending sectors. */
    Stream<Long> errorCounts() {
        Long errors = statistic(ERRORS_PAGE, UNCORRECTABLE_ERRORS);
        // SSDs use these attributes for corrected errors too.
        return errors != null && enduranceUsed() != null
                ? Stream.of(errors)
                : Stream.<@Nullable Long>of(
                                errors,
                                statistic(ROTATING_MEDIA_PAGE, PENDING_SECTORS),
                                count("Reported_Uncorrect"),
                                count("Uncorrectable_Error_Cnt"),
                                count("Current_Pending_Sector"),
                                count("Offline_Uncorrectable"))
                        .flatMap(Stream::ofNullable);
    }

    /** Not from the statistics, where some disks have the normalized value instead. */
    @Nullable Long reallocatedSectors() {
        return count("Reallocated_Sector_Ct");
    }

    List<Attribute> atThreshold() {
        return attributes.stream().filter(Attribute::hasReachedThreshold).toList();
    }

    /** The temperature from which an attribute fails, if one does. */
    @Nullable Long exceededCelsius() {
        return atThreshold().stream()
                .filter(Attribute::isTemperature)
                .map(each -> (long) VALUE_NEW - each.threshold())
                .findFirst()
                .orElse(null);
    }

    /** By name, because vendors use the same ids for different things. */
    private @Nullable Long count(String name) {
        return attributes.stream()
                .filter(each ->
                        each.name().equals(name)
                                && (each.raw() <= COUNT_MAX || each.value() < VALUE_NEW))
                .map(Attribute::raw)
                .findFirst()
                .orElse(null);
    }

    private @Nullable Long statistic(int page, int offset) {
        return pages.valueStream()
                .filter(each -> each.path("number").asInt(0) == page)
                .flatMap(each -> each.path("table").valueStream())
                .filter(each -> each.path("offset").asInt(0) == offset)
                .findFirst()
                .map(each -> SmartReport.number(each.path("value")))
                .orElse(null);
    }
}
