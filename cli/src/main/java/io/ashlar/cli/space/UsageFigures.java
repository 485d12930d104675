package io.ashlar.cli.space;

import io.ashlar.api.Api;
import io.ashlar.api.ClientJson;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.text.CapacityText;
import io.ashlar.common.TimeSpan;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Adds the used space to a list. It is requested beside the list, which is printed without it if
 * that fails.
 */
public final class UsageFigures {
    /** Figures of a busy cluster are always some seconds old. */
    private static final long AGE_SECONDS_UNMENTIONED = 60;

    private static final String DATA = "dataBytes";
    private static final String SNAPSHOTS = "snapshotBytes";
    public static final String OWN = "ownBytes";

    /** Marks an item whose figures are extrapolated or old. */
    private static final String ESTIMATE = "isUsageEstimate";

    /** The orders of a list of volumes; sizes come largest first. */
    public enum VolumeOrder {
        name,
        size,
        data,
        snapshots,
        total;

        public Comparator<JsonNode> comparator() {
            return switch (this) {
                case name -> Comparator.comparing(item -> item.path("name").asString(""));
                case size -> largestFirst("bytes");
                case data -> largestFirst(DATA);
                case snapshots -> largestFirst(SNAPSHOTS);
                case total -> largestFirst(DATA, SNAPSHOTS);
            };
        }
    }

    /** The orders of a list of snapshots. */
    public enum SnapshotOrder {
        taken,
        own;

        public Comparator<JsonNode> comparator() {
            return this == own
                    ? largestFirst(OWN)
                    : Comparator.comparing(item -> Instant.parse(item.path("created").asString()));
        }
    }

    private final Connection connection;
    private final CompletableFuture<Schemas.Usage> request;

    private boolean isExact = true;

    /**
     * @param volume null for all
     */
    public UsageFigures(Connection connection, @Nullable String volume, boolean withSnapshots) {
        this.connection = connection;
        ClusterClient client = connection.client();
        this.request =
                CompletableFuture.supplyAsync(
                        () -> client.call(Api.showUsage(volume, withSnapshots)),
                        Thread::startVirtualThread);
    }

    /** Waits for the figures, and warns if they are not exact. Call it once. */
    private Optional<Schemas.Usage> await() {
        Schemas.Usage usage;
        try {
            usage = request.join();
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof CliException failure)) {
                throw e;
            }
            connection.warn("the used space is unknown: " + failure.getMessage());
            return Optional.empty();
        }
        isExact = !usage.isEstimate() && usage.ageSeconds() <= AGE_SECONDS_UNMENTIONED;
        if (usage.isEstimate()) {
            connection.warn(
                    "the used space is estimated or unknown, because some placement groups are not counted yet; ask again later");
        } else if (usage.ageSeconds() > AGE_SECONDS_UNMENTIONED) {
            connection.warn(
                    "the used space is up to "
                            + TimeSpan.format(usage.ageSeconds() / 60 * 60)
                            + " old, and is being counted; ask again later");
        }
        return Optional.of(usage);
    }

    /** Adds the figures to each volume of a response, and returns them by id. */
    public Map<Long, Schemas.VolumeUsage> addToVolumes(JsonNode response) {
        Map<Long, Schemas.VolumeUsage> byId = new HashMap<>();
        await().ifPresent(usage -> usage.volumes().forEach(each -> byId.put(each.id(), each)));
        for (ObjectNode item : itemsOf(response)) {
            Schemas.VolumeUsage usage = byId.get(item.path("id").asLong());
            if (usage != null) {
                marked(item).put(DATA, usage.dataBytes()).put(SNAPSHOTS, usage.snapshotBytes());
                if (item.has("chunks") && !usage.isShared()) {
                    item.put("usedBytes", usage.dataBytes());
                }
            }
        }
        return byId;
    }

    public void addToSnapshots(JsonNode response) {
        Map<String, Long> byName = new HashMap<>();
        await().ifPresent(usage ->
                usage.snapshots()
                        .forEach(each ->
                                byName.put(each.volume() + "@" + each.name(), each.ownBytes())));
        for (ObjectNode item : itemsOf(response)) {
            Long bytes =
                    byName.get(
                            item.path("volume").asString("")
                                    + "@"
                                    + item.path("name").asString(""));
            if (bytes != null) {
                marked(item).put(OWN, bytes);
            }
        }
    }

    private ObjectNode marked(ObjectNode item) {
        return isExact ? item : item.put(ESTIMATE, true);
    }

    /** Replaces a missing or estimated figure by the result of a scan, if that has one. */
    public static void scanUnlessExact(
            ObjectNode item, String field, Supplier<@Nullable Long> scan) {
        if (!item.hasNonNull(field) || item.has(ESTIMATE)) {
            Long bytes = scan.get();
            if (bytes != null || !item.hasNonNull(field)) {
                item.put(field, bytes);
            }
        }
    }

    /** Prints the capacity, and what fills each pool. */
    public static void printCapacity(Connection connection, @Nullable Integer lostNode) {
        var figures = new UsageFigures(connection, null, false);
        var reply = connection.send(Api.showCapacity(lostNode));
        List<Schemas.PoolUsage> contents =
                figures.await().map(Schemas.Usage::pools).orElse(List.of());
        for (ObjectNode pool : itemsOf(reply.json().path("pools"))) {
            contents.stream()
                    .filter(each -> each.name().equals(pool.path("name").asString("")))
                    .forEach(each -> pool.set("contents", ClientJson.MAPPER.valueToTree(each)));
        }
        connection.print(reply, capacity -> CapacityText.all(capacity, contents));
    }

    private static List<ObjectNode> itemsOf(JsonNode response) {
        return (response.isArray() ? response.valueStream() : Stream.of(response))
                .filter(ObjectNode.class::isInstance)
                .map(ObjectNode.class::cast)
                .toList();
    }

    public static void sort(JsonNode response, Comparator<JsonNode> order) {
        if (response instanceof ArrayNode items) {
            List<JsonNode> sorted = items.valueStream().sorted(order).toList();
            items.removeAll().addAll(sorted);
        }
    }

    /** By the sum of some fields; unknown values come last. */
    private static Comparator<JsonNode> largestFirst(String... fields) {
        return Comparator.comparingLong(
                item -> -Stream.of(fields).mapToLong(field -> item.path(field).asLong(-1)).sum());
    }
}
