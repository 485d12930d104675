package io.ashlar.csi.model;

import io.ashlar.csi.rpc.CsiException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The publish context: all that a node needs to attach a volume, so that it needs no API token.
 *
 * @param lun differs from that of the node's previous mapping of the volume, also for NVMe
 * @param bytes the volume's size when it was mapped
 * @param isBlank whether the cluster had no data of the volume when it was mapped
 */
public record Attachment(
        Target target,
        List<Portal> portals,
        int lun,
        long bytes,
        boolean isReadOnly,
        boolean isBlank) {
    /** Names become arguments of programs, and part of the kernel's comma-separated options. */
    private static final String NAME = "\\w[\\w.:-]{0,222}";

    private static final String FLAG = "true|false";

    public static Attachment parse(Map<String, String> context) {
        var target =
                new Target(
                        Protocol.in(context),
                        value(context, "target", NAME),
                        value(context, "initiator", NAME));
        List<Portal> portals =
                Arrays.stream(value(context, "portals", "[^,].*").split(","))
                        .map(text -> Portal.parse(text).orElseThrow(() -> invalid("portals")))
                        .toList();
        return new Attachment(
                target,
                portals,
                Integer.parseInt(value(context, "lun", "\\d{1,5}")),
                Long.parseLong(value(context, "bytes", "\\d{1,18}")),
                Boolean.parseBoolean(value(context, "readOnly", FLAG)),
                Boolean.parseBoolean(value(context, "blank", FLAG)));
    }

    private static String value(Map<String, String> context, String key, String pattern) {
        String value = context.getOrDefault(key, "");
        if (!value.matches(pattern)) {
            throw invalid(key);
        }
        return value;
    }

    private static CsiException invalid(String key) {
        return CsiException.invalid(
                "the publish context has no valid '%s'; the CSIDriver object must have attachRequired: true",
                key);
    }

    public Map<String, String> toContext() {
        return Map.of(
                Protocol.KEY,
                target.protocol().toString(),
                "target",
                target.name(),
                "initiator",
                target.initiator(),
                "portals",
                portals.stream().map(Portal::toString).collect(Collectors.joining(",")),
                "lun",
                Integer.toString(lun),
                "bytes",
                Long.toString(bytes),
                "readOnly",
                Boolean.toString(isReadOnly),
                "blank",
                Boolean.toString(isBlank));
    }

    public boolean isSameMapping(Attachment other) {
        return target.equals(other.target) && lun == other.lun;
    }

    public Attachment notBlank() {
        return new Attachment(target, portals, lun, bytes, isReadOnly, false);
    }
}
