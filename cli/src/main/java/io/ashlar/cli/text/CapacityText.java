package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import io.ashlar.common.ByteSize;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the capacity report. */
public final class CapacityText {
    private CapacityText() {}

    public static String all(Schemas.Capacity capacity) {
        Fields text = new Fields(10);
        text.add("capacity", size(capacity.capacityBytes()) + ", including redundancy");
        text.add("used", size(capacity.usedBytes()));
        text.add("promised", size(capacity.promisedBytes()) + ", if hosts filled every volume");
        text.add("left", size(capacity.leftBytes()));
        text.add("full", filling(capacity.filling()));
        if (!capacity.silent().isEmpty()) {
            String nodes =
                    capacity.silent().stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(", "));
            text.format("unknown", "nodes %s do not answer, and are not counted", nodes);
        }
        Table pools =
                new Table("POOL", "REPLICAS", "USED ABOUT", "PROMISED", "OF IT TRASH", "CAN TAKE");
        for (Schemas.PoolCapacity pool : capacity.pools()) {
            pools.row(
                    pool.name(),
                    pool.replicas(),
                    size(pool.usedBytes()),
                    size(pool.promisedBytes()),
                    size(pool.trashBytes()),
                    size(pool.leftBytes()));
        }
        Table domains = new Table("DOMAIN", "NODES", "CAPACITY", "USED", "PROMISED", "LEFT");
        for (Schemas.DomainCapacity domain : capacity.failureDomains()) {
            domains.row(
                    domain.name(),
                    domain.nodes().stream().map(String::valueOf).collect(Collectors.joining(" ")),
                    size(domain.capacityBytes()),
                    size(domain.usedBytes()),
                    size(domain.promisedBytes()),
                    size(domain.leftBytes()));
        }
        text.append("\n" + pools.render() + encoded(capacity.pools()));
        text.append("\n" + classes(capacity.deviceClasses()) + domains.render());
        return text + (capacity.loss() == null ? "" : "\n" + loss(capacity.loss()));
    }

    private static String classes(@Nullable List<Schemas.ClassCapacity> classes) {
        if (classes == null) {
            return "";
        }
        Table table = new Table("CLASS", "DEVICES", "CAPACITY", "USED", "LEFT");
        classes.forEach(each ->
                table.row(
                        each.name(),
                        each.devices(),
                        size(each.capacityBytes()),
                        size(each.usedBytes()),
                        size(each.leftBytes())));
        return table.render() + "\n";
    }

    /** Empty if no pool has stripes. */
    private static String encoded(List<Schemas.PoolCapacity> pools) {
        Table table = new Table("POOL", "REPLICATED ABOUT", "ENCODED", "DEAD", "IN FRAGMENTS OF");
        for (Schemas.PoolCapacity pool : pools) {
            Schemas.EncodedSpace space = pool.encoded();
            if (space != null) {
                table.row(
                        pool.name(),
                        size(Objects.requireNonNullElse(pool.replicatedBytes(), 0L)),
                        size(space.liveBytes()),
                        size(space.deadBytes()),
                        size(space.fragmentBytes()));
            }
        }
        return pools.stream().anyMatch(pool -> pool.encoded() != null) ? "\n" + table.render() : "";
    }

    private static String filling(Schemas.Filling filling) {
        String basis =
                String.format(
                        Locale.ROOT,
                        "%d samples over %.1f h",
                        filling.samples(),
                        filling.seconds() / 3600.0);
        if (filling.bytesPerDay() == null) {
            return "not known yet: " + basis + "; nodes take one a minute";
        }
        if (filling.daysUntilFull() == null) {
            return "never at this rate, by " + basis;
        }
        return String.format(
                Locale.ROOT,
                "in %.1f days (node %d first), at %s a day by %s",
                filling.daysUntilFull(),
                filling.node(),
                size(filling.bytesPerDay()),
                basis);
    }

    private static String loss(Schemas.Loss loss) {
        Fields text = new Fields(12);
        text.add("  capacity", size(loss.capacityBytes()));
        text.add("  left", size(loss.leftBytes()));
        text.format(
                "  at once",
                "%s placement groups refuse writes, and %s have no replica in sync",
                loss.unavailableGroups(),
                loss.lostGroups());
        loss.problems().forEach(each -> text.add("  PROBLEM", each));
        return "without node " + loss.node() + "\n" + text;
    }

    private static String size(long bytes) {
        return bytes < 0 ? "-" + ByteSize.format(-bytes) : ByteSize.format(bytes);
    }
}
