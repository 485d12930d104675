package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.ReducingConnection;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.text.StatusText;
import io.ashlar.cli.text.VolumeText;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar pool}. */
@Command(
        name = "pool",
        description = "Create, show, change and delete pools of placement groups.",
        addMethodSubcommands = false)
public final class PoolCommand {
    private static final String IN_SYNC_MIN =
            "Minimum number of in-sync replicas to accept writes; default: one less than --replicas, and at least 1; in two sites, half.";
    private static final String SITES =
            "One site, or two that each get half of the replicas; the first has the primaries. 'any' for any nodes.";
    private static final String CLASS = "The class of the devices for its replicas.";
    private static final String COMPRESSION =
            "lz4: compressible data takes less disk space, often a third less; encrypted volumes"
                    + " do not compress. none: the default.";

    @Command(
            name = "create",
            description = {
                "Create a pool, for volumes that need a different number of replicas, or"
                        + " compression.",
                "Its placement groups are spread over all active nodes, and split as the cluster grows."
            })
    void create(
            @Mixin ReducingConnection connection,
            @Parameters(paramLabel = "NAME", description = "Its name.") String name,
            @Option(
                            names = "--replicas",
                            paramLabel = "N",
                            description =
                                    "Number of replicas; default 3, or 2 on two servers, or 4 in two sites.")
                    @Nullable Integer replicas,
            @Option(names = "--in-sync-min", paramLabel = "N", description = IN_SYNC_MIN)
                    @Nullable Integer inSyncMin,
            @Option(
                            names = "--groups",
                            paramLabel = "N",
                            description = "Placement groups at first, a power of two; default 64.")
                    @Nullable Integer groups,
            @Option(names = "--compression", paramLabel = "lz4|none", description = COMPRESSION)
                    @Nullable String compression,
            @Option(
                            names = "--sites",
                            paramLabel = "A[,B]|any",
                            description = SITES + " Default: both, if the cluster has two.")
                    @Nullable String sites,
            @Option(names = "--class", paramLabel = "nvme|ssd|hdd|any", description = CLASS)
                    @Nullable String deviceClass) {
        var request =
                new Schemas.CreatePool(
                        name, groups, replicas, inSyncMin, compression, sites(sites), deviceClass);
        connection.print(Api.createPool(request), "pool " + name + " created\n");
    }

    /** A pool's settings; one that is absent stays as it is. */
    static final class Changes {
        @Option(names = "--compression", paramLabel = "lz4|none", description = COMPRESSION)
        @Nullable String compression;

        @Option(names = "--replicas", paramLabel = "N", description = "Number of replicas.")
        @Nullable Integer replicas;

        @Option(names = "--in-sync-min", paramLabel = "N", description = IN_SYNC_MIN)
        @Nullable Integer inSyncMin;

        @Option(
                names = "--groups",
                paramLabel = "N",
                description =
                        "Split into this many placement groups, a power of two. This cannot be undone, and happens automatically as the cluster grows.")
        @Nullable Integer groups;

        @Option(
                names = "--code",
                paramLabel = "4+2|2+2|2+1|none",
                description =
                        "Erasure code for cold data, as data+parity fragments, each in its own failure domain. 'none' decodes it.")
        @Nullable String code;

        @Option(
                names = "--cold-after",
                paramLabel = "TIME",
                description = "How long data must be unchanged before it is encoded; initially 1h.")
        @Nullable String coldAfter;

        @Option(
                names = "--force",
                description =
                        "Accept a code and replicas that survive different numbers of failures.")
        boolean force;

        @Option(names = "--sites", paramLabel = "A[,B]|any", description = SITES)
        @Nullable String sites;

        @Option(names = "--class", paramLabel = "nvme|ssd|hdd|any", description = CLASS)
        @Nullable String deviceClass;

        @Option(
                names = "--fragment-class",
                paramLabel = "nvme|ssd|hdd|same",
                description = "The class of the devices for its erasure-coded fragments.")
        @Nullable String fragmentClass;

        Schemas.PoolSettings request(Connection connection) {
            var request =
                    new Schemas.PoolSettings(
                            compression,
                            groups,
                            replicas,
                            inSyncMin,
                            code,
                            connection.optionalSeconds(coldAfter),
                            force ? Boolean.TRUE : null,
                            sites(sites),
                            deviceClass,
                            fragmentClass);
            if (request.equals(Schemas.PoolSettings.builder().force(request.force()).build())) {
                throw CliException.usage(
                        "nothing to change; give --compression, --replicas, --in-sync-min, --groups, --code, --cold-after, --sites, --class or --fragment-class");
            }
            return request;
        }
    }

    @Command(
            name = "set",
            description = {
                "Change a pool's compression, replicas, erasure code, layout or number of placement groups, online.",
                "Compression applies to future writes; existing data stays readable. Replicas are added or removed, and data is encoded or decoded, in the background."
            })
    void set(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The pool.") String name,
            @Mixin Changes changes) {
        connection.change(
                Action.of("change pool " + name).askingIf(false),
                Api.setPool(name, changes.request(connection)).checkingProtection(),
                pool -> StatusText.pools(List.of(pool)));
    }

    @Command(
            name = "delete",
            description = {
                "Delete a pool that has no volumes, including those in the trash.",
                "'ashlar volume move-pool' moves volumes to another pool. The last pool cannot be"
                        + " deleted."
            })
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The pool.") String name) {
        connection.change(
                Action.deleting("delete pool " + name),
                Api.deletePool(name),
                "pool " + name + " deleted\n");
    }

    @Command(
            name = "qos",
            description = {
                "Set QoS limits that all volumes of a pool share.",
                "They replace the previous limits immediately. A volume may also have its own"
                        + " limits."
            })
    void qos(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The pool.") String name,
            @Mixin QosOptions limits) {
        limits.change(
                connection, "pool " + name, Api.freePool(name), qos -> Api.limitPool(name, qos));
    }

    @Command(
            name = "latency",
            description = {
                "Set a pool's latency target.",
                "Above it, volumes with deep queues are throttled by weight, so that they do not slow the others. A volume that is the only active one is never throttled."
            })
    void latency(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The pool.") String name,
            @Parameters(
                            paramLabel = "TIME|none",
                            description =
                                    "From 0.5ms to 1000ms; about three times the latency of a write in the idle pool.")
                    String target) {
        Matcher time =
                Pattern.compile("([0-9]{1,6}(?:\\.[0-9]{1,3})?) ?(us|ms|s)")
                        .matcher(target.strip());
        Long micros = null;
        if (time.matches()) {
            micros =
                    new BigDecimal(time.group(1))
                            .movePointRight(3 * List.of("us", "ms", "s").indexOf(time.group(2)))
                            .longValue();
        }
        if (micros == null ? !target.equals("none") : micros == 0) {
            throw connection.usage(
                    "'" + target + "' is not a latency target; write for example 3ms, or none");
        }
        connection.print(
                Api.setPoolLatency(name, new Schemas.LatencyTarget(micros)),
                "pool " + name + " has " + VolumeText.latencyTarget(micros) + "\n");
    }

    @Command(name = "list", description = "List the pools.")
    void list(@Mixin Connection connection) {
        connection.print(Api.listPools(), StatusText::pools);
    }

    @Command(name = "show", description = "Show one pool.")
    void show(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "Its name.") String name) {
        connection.print(Api.showPool(name), pool -> StatusText.pools(List.of(pool)));
    }

    private static @Nullable List<String> sites(@Nullable String text) {
        if (text == null) {
            return null;
        }
        return text.equals("any")
                ? List.of()
                : Arrays.stream(text.split(",", -1)).map(String::strip).toList();
    }
}
