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
        StringBuilder text = new StringBuilder();
        text.append("capacity  ").append(size(capacity.capacityBytes()));
        text.append(", all copies counted\n");
        text.append("used      ").append(size(capacity.usedBytes())).append('\n');
        text.append("promised  ").append(size(capacity.promisedBytes()));
        text.append(", if hosts filled every volume\n");
        text.append("left      ").append(size(capacity.leftBytes())).append('\n');
        text.append("full      ").append(filling(capacity.filling())).append('\n');
        if (!capacity.silent().isEmpty()) {
            text.append("unknown   nodes ")
                    .append(
                            capacity.silent().stream()
                                    .map(String::valueOf)
                                    .collect(Collectors.joining(", ")))
                    .append(" do not answer, and are not counted\n");
        }
        Table pools =
                new Table("POOL", "COPIES", "USED ABOUT", "PROMISED", "OF IT TRASH", "CAN TAKE");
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
        text.append('\n')
                .append(pools.render())
                .append(encoded(capacity.pools()))
                .append('\n')
                .append(classes(capacity.deviceClasses()))
                .append(domains.render());
        if (capacity.loss() != null) {
            text.append('\n').append(loss(capacity.loss()));
        }
        return text.toString();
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
        StringBuilder text = new StringBuilder();
        text.append("without node ").append(loss.node()).append('\n');
        text.append("  capacity  ").append(size(loss.capacityBytes())).append('\n');
        text.append("  left      ").append(size(loss.leftBytes())).append('\n');
        text.append("  at once   ")
                .append(loss.unavailableGroups())
                .append(" placement groups refuse writes, of ")
                .append(loss.lostGroups())
                .append(" no copy is in sync\n");
        loss.problems().forEach(each -> text.append("  PROBLEM   ").append(each).append('\n'));
        return text.toString();
    }

    private static String size(long bytes) {
        return bytes < 0 ? "-" + ByteSize.format(-bytes) : ByteSize.format(bytes);
    }
}
