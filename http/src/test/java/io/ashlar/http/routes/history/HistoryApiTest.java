package io.ashlar.http.routes.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.control.LocalNode;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.core.HistoryQuery;
import io.ashlar.control.core.Peers;
import io.ashlar.control.history.HistoryOperations;
import io.ashlar.control.history.Minute;
import io.ashlar.control.history.Sampler;
import io.ashlar.control.history.Sums;
import io.ashlar.control.tasks.Task;
import io.ashlar.http.contract.Json;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** From the nodes' counters to the points of the API: what is unknown is a gap, never a zero. */
class HistoryApiTest extends ApiFixture {
    private static final long START = 1_800_000_000;

    private long millis = START * 1000;
    private long nanos;
    private final LocalNode local = new FakeLocal().parts();
    private final ControlAccess control =
            new ControlAccess(
                    metadata,
                    new Environment(
                            () -> nanos, () -> millis, RandomSource.seeded(1), Nonces.system()));

    /** By node, then by volume: writes of 4 KiB and 2 ms each. */
    private final Map<Integer, Map<Long, Long>> writes = new HashMap<>();

    private final Map<Integer, Integer> restarts = new HashMap<>();
    private final Map<Integer, Long> clockErrors = new HashMap<>();
    private final TreeMap<Long, Minute> stored = new TreeMap<>();
    private final Task task =
            new Sampler(control, local.id(), local.raft(), this::counts, this::reports)
                    .task((minute, seconds) -> stored.put(seconds, minute));

    private long db;
    private long logs;

    @BeforeEach
    void createVolumes() throws InterruptedException {
        db = create("{\"name\": \"db\", \"size\": \"1MiB\"}").id();
        logs = create("{\"name\": \"logs\", \"size\": \"1MiB\"}").id();
        moveTo(db, 2);
        moveTo(logs, 1);
        task.step().run();
    }

    private void moveTo(long volume, int node) {
        ControlState state = metadata.state();
        VolumeRecord record = state.volume(new VolumeId(volume));
        metadata.replaceState(
                state.withVolume(
                        record.ownedBy(
                                state.nodes().get(new NodeId(node)).process(),
                                false,
                                state.index())));
    }

    private Stream<Integer> up() {
        return metadata.state().nodes().keySet().stream()
                .map(NodeId::value)
                .filter(node -> !down.contains(node));
    }

    private Map<NodeId, Schemas.OwnerCounts> counts() {
        return up().collect(Collectors.toMap(NodeId::new, this::counts));
    }

    private Schemas.OwnerCounts counts(int node) {
        var none = new Schemas.IoCounts(0, 0, List.of());
        List<Schemas.VolumeCounts> volumes = new ArrayList<>();
        writes.getOrDefault(node, Map.of())
                .forEach((volume, count) -> {
                    var done =
                            new Schemas.IoCounts(
                                    count * 4096, count * 2_000_000, List.of(70L, count));
                    volumes.add(new Schemas.VolumeCounts(volume, 0, none, done, none, List.of()));
                });
        return new Schemas.OwnerCounts(node, "i" + restarts.get(node), nanos, volumes);
    }

    private Map<NodeId, Schemas.Local> reports(ControlState state) {
        return up().collect(Collectors.toMap(NodeId::new, this::report));
    }

    private Schemas.Local report(int node) {
        ObjectNode json = Json.MAPPER.valueToTree(api.operations().cluster.status.local());
        json.put(
                "wallMillis",
                START * 1000 + nanos / 1_000_000 + clockErrors.getOrDefault(node, 0L));
        json.putArray("devices")
                .addObject()
                .put("id", new UUID(0, node).toString())
                .put("usedBytes", 1 << 20)
                .put("capacityBytes", 4 << 20);
        return Json.MAPPER.treeToValue(json, Schemas.Local.class);
    }

    private void write(int node, long volume, long count) {
        writes.computeIfAbsent(node, _ -> new HashMap<>()).merge(volume, count, Long::sum);
    }

    private Minute minute() throws InterruptedException {
        nanos += 60_000_000_000L;
        millis += 60_000;
        assertThat(task.step().run()).hasMinutes(1);
        return stored.lastEntry().getValue();
    }

    private static Sums written(long count) {
        return Sums.of(1, 0, 0, 0, count, 4 * count, 2000 * count);
    }

    @Test
    void aVolumeThatMovesHasTheIoOfBothOwnersAndAnIdleOneHasZero() throws InterruptedException {
        assertThat(stored.lastEntry().getValue().cluster()).as("before a second reading").isEmpty();
        write(2, db, 60);
        moveTo(db, 3);
        write(3, db, 120);
        Minute minute = minute();

        assertThat(stored.lastKey()).isEqualTo(START);
        assertThat(minute.volumes()).isEqualTo(Map.of(db, written(180), logs, written(0)));
        assertThat(minute.cluster()).contains(written(180));
        assertThat(minute.pools().values()).containsExactly(written(180));
        assertThat(minute().cluster()).contains(written(0));
    }

    /** The minute that a sampler stores next, if it starts within a minute and sees 600 writes. */
    private Minute firstMinute(int second) throws InterruptedException {
        nanos += second * 1_000_000_000L;
        Task started =
                new Sampler(control, local.id(), local.raft(), this::counts, this::reports)
                        .task((minute, seconds) -> stored.putIfAbsent(seconds, minute));
        nanos += started.step().run().toNanos();
        write(2, db, 600);
        started.step().run();
        assertThat(stored.lastKey()).isEqualTo(START);
        return stored.get(START);
    }

    /**
     * Protects the first benchmark of a new cluster: the history has its commands, and no others.
     */
    @ParameterizedTest
    @ValueSource(ints = {5, 20, 32, 59})
    void theFirstMinuteOfAClusterIsNotScaled(int second) throws InterruptedException {
        assertThat(firstMinute(second).cluster()).contains(written(600));
    }

    @Test
    void aVoterThatStartsInABusyMinuteLeavesItToTheOthers() throws InterruptedException {
        write(2, db, 60);
        assertThat(firstMinute(32).volumes()).doesNotContainKey(db);
    }

    private void delete(String volume, String options) {
        assertThat(query("DELETE", "/v1/volumes/" + volume, options, "").status()).isEqualTo(204);
    }

    private long createIn(String pool, String name) {
        return create(
                        "{\"name\": \"%s\", \"size\": \"1MiB\", \"pool\": \"%s\"}"
                                .formatted(name, pool))
                .id();
    }

    private long createPool(String name) {
        assertThat(send("POST", "/v1/pools", "{\"name\": \"%s\"}".formatted(name)).status())
                .isEqualTo(201);
        return metadata.state().pools().lastKey();
    }

    /** Unlike {@link #moveTo}, it notifies the watchers of the state. */
    private void moveVisibly(long volume, int node) {
        moveTo(volume, node);
        createIn("default", "v" + metadata.state().index());
    }

    @ParameterizedTest
    @ValueSource(strings = {"now=true", "now=false"})
    void theTotalsIncludeAVolumeThatWasDeletedInTheMinute(String options)
            throws InterruptedException {
        write(2, db, 60);
        delete("db", options);
        Minute minute = minute();
        assertThat(minute.cluster()).contains(written(60));
        assertThat(minute.pools().values()).containsExactly(written(60));
        assertThat(minute.volumes()).containsEntry(db, written(60));

        writes.clear();
        Minute next = minute();
        assertThat(next.cluster()).contains(written(0));
        assertThat(next.volumes()).containsOnlyKeys(logs);
    }

    @Test
    void aVolumeThatExistedOnlyBetweenTwoSamplesCountsInItsPool() throws InterruptedException {
        long fast = createPool("fast");
        write(3, createIn("fast", "scratch"), 60);
        delete("scratch", "now=true");
        Minute minute = minute();
        assertThat(minute.cluster()).contains(written(60));
        assertThat(minute.pools()).hasSize(2).containsEntry(fast, written(60));
        assertThat(minute.pools().firstEntry().getValue()).isEqualTo(written(0));
    }

    @Test
    void ioOfAnUnknownPoolIsAGapInEachOfSeveralPools() throws InterruptedException {
        write(3, 4711, 60);
        assertThat(minute().pools().values()).containsExactly(written(60));

        createPool("fast");
        write(3, 4712, 60);
        Minute minute = minute();
        assertThat(minute.cluster()).contains(written(60));
        assertThat(minute.pools()).isEmpty();
    }

    @Test
    void aDeletedVolumeKeepsItsPoolUntilItsOwnerAnswersAgain() throws InterruptedException {
        long fast = createPool("fast");
        long scratch = createIn("fast", "scratch");
        moveTo(scratch, 3);
        minute();
        write(3, scratch, 120);
        delete("scratch", "now=true");
        down.add(3);
        assertThat(minute().pools()).doesNotContainKey(fast);
        down.clear();
        assertThat(minute().pools()).containsEntry(fast, written(60));
    }

    /** An owner keeps the counters of only some deleted volumes. */
    @Test
    void countersThatAnOwnerHasDroppedAreAGap() throws InterruptedException {
        write(2, db, 60);
        minute();
        delete("db", "now=true");
        writes.clear();
        Minute minute = minute();
        assertThat(minute.cluster()).isEmpty();
        assertThat(minute.pools()).isEmpty();
        assertThat(minute().cluster()).contains(written(0));
    }

    @Test
    void aDeletedVolumeWhoseOwnerRestartedIsAGap() throws InterruptedException {
        delete("db", "now=true");
        restarts.put(2, 1);
        assertThat(minute().cluster()).isEmpty();
    }

    @Test
    void aRestartOfAnOwnerBetweenTwoOthersIsAGap() throws InterruptedException {
        moveVisibly(db, 3);
        moveTo(db, 2);
        restarts.put(3, 1);
        assertThat(minute().volumes()).doesNotContainKey(db).containsKey(logs);
    }

    @Test
    void aRenamedVolumeKeepsItsIo() throws InterruptedException {
        write(2, db, 60);
        ControlState state = metadata.state();
        metadata.replaceState(state.withVolume(state.volume(new VolumeId(db)).withName("other")));
        assertThat(minute().volumes()).containsEntry(db, written(60));
    }

    @ParameterizedTest
    @ValueSource(longs = {-3_625, -25, 25, 35, 45, 3_635})
    void theSampleAfterAClockStepIsFollowedByThatOfTheNextMinute(long stepSeconds)
            throws InterruptedException {
        up().forEach(node -> clockErrors.put(node, stepSeconds * 1000));
        stored.clear();
        nanos += 60_000_000_000L;
        millis += 60_000 + stepSeconds * 1000;
        Duration pause = task.step().run();
        nanos += pause.toNanos();
        millis += pause.toMillis();
        assertThat(task.step().run()).hasMinutes(1);
        assertThat(stored.keySet()).containsExactly(stored.firstKey(), stored.firstKey() + 60);
    }

    @Test
    void aDeadOwnerLeavesAGapUntilAWholeMinuteHasAnotherOne() throws InterruptedException {
        down.add(2);
        moveTo(db, 3);
        write(3, db, 10);
        Minute failover = minute();
        assertThat(failover.volumes()).containsOnlyKeys(logs);
        assertThat(failover.cluster()).isEmpty();
        assertThat(failover.pools()).isEmpty();

        write(3, db, 60);
        Minute after = minute();
        assertThat(after.cluster()).contains(written(60));
        assertThat(after.capacity()).as("node 2 has replicas").isEmpty();
        down.clear();
        long nodes = metadata.state().nodes().size();
        assertThat(minute().capacity()).contains(Sums.of(1, nodes << 10, nodes << 12));
    }

    @Test
    void aRestartOrALongSilenceIsAGapAndNoSpike() throws InterruptedException {
        write(2, db, 6000);
        minute();
        restarts.put(2, 1);
        writes.clear();
        assertThat(minute().volumes()).doesNotContainKey(db);

        down.add(2);
        minute();
        down.clear();
        write(2, db, 120);
        assertThat(minute().volumes()).as("one missed answer").containsEntry(db, written(60));

        down.add(2);
        minute();
        minute();
        down.clear();
        write(2, db, 6000);
        assertThat(minute().volumes()).doesNotContainKey(db);
    }

    @Test
    void aWrongClockOfItsOwnMovesNoPoint() throws InterruptedException {
        long error = Duration.ofDays(400).toMillis() + 31_000;
        millis += error;
        clockErrors.put(1, error);
        write(2, db, 60);
        assertThat(minute().cluster()).contains(written(60));
        assertThat(stored.lastKey()).isEqualTo(START);
    }

    @Test
    void aNodeThatIsOutOfTouchRecordsNothingAndNoNodeUsesTheRaftLog() throws InterruptedException {
        long index = metadata.state().index();
        minute();
        metadata.inTouch = false;
        minute();
        assertThat(stored.lastKey()).isEqualTo(START);
        metadata.inTouch = true;
        assertThat(minute().volumes()).isEmpty();
        assertThat(metadata.state().index()).isEqualTo(index);
    }

    private static Schemas.LocalHistory steps(long seconds, Sums... sums) {
        return new Schemas.LocalHistory(
                IntStream.range(0, sums.length)
                        .mapToObj(
                                i -> new Schemas.HistorySums(seconds + 3600L * i, sums[i].values()))
                        .toList(),
                null);
    }

    @Test
    void eachStepComesFromTheNodeThatKnowsMostOfIt() {
        history = query -> steps(query.fromSeconds(), written(60), written(6));
        Peers peers =
                (Peers)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Peers.class},
                                (_, _, arguments) -> {
                                    long second =
                                            ((HistoryQuery) arguments[1]).fromSeconds() + 3600;
                                    return Map.of(
                                            new NodeId(2),
                                            steps(second, written(60).plus(written(180))));
                                });
        var operations = new HistoryOperations(control, local.id(), local.history(), peers);
        millis += 60_000;

        Schemas.IoHistory merged = operations.volume("db", 3600, 3, 0);

        assertThat(Instant.parse(merged.to()).getEpochSecond()).isEqualTo(START + 3600);
        assertThat(merged.points())
                .extracting(Schemas.IoPoint::writes)
                .containsExactly(
                        new Schemas.IoRates(1, 4096, 2.0), new Schemas.IoRates(2, 8192, 2.0));
        assertThat(merged.points().getFirst().reads()).isEqualTo(new Schemas.IoRates(0, 0, null));
        assertThat(merged.warnings())
                .singleElement()
                .asString()
                .contains("no history came from node");
    }

    @Test
    void badRangesAndNamesAreRefused() {
        for (String query : List.of("step=61", "step=0", "step=90000", "steps=1501", "skip=-1")) {
            failure(query("GET", "/v1/history", query, ""), 400);
        }
        failure(send("GET", "/v1/local/history", ""), 400);
        failure(send("GET", "/v1/pools/none/history", ""), 404);
        failure(send("GET", "/v1/volumes/none/history", ""), 404);
        assertThat(get("/v1/capacity/history", Schemas.CapacityHistory.class).points()).isEmpty();
    }
}
