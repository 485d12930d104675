package io.ashlar.replication.group.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Striping;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.group.shared.ChangeBudget;
import io.ashlar.replication.split.SplitDevice;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica's change record, on a real device. */
class ChangeRecordTest {
    private static final PgId PG = new PgId(1, 0);
    private static final ReplicationSettings SETTINGS =
            ReplicationSettings.DEFAULT.withLogEntriesMax(8);

    private final QueuedShard shard = new QueuedShard();
    private ChunkDevice device;
    private boolean isKept = true;
    private boolean isFormat6 = true;
    private ChangeBudget budget = new ChangeBudget(SETTINGS.changedRangesMax());

    @BeforeEach
    void open(@TempDir Path directory) {
        DeviceConfig config =
                DeviceConfig.of(directory, new UUID(1, 2), new NodeId(1), new BootTimeClock())
                        .withNativeDirectory(Path.of("target", "native"))
                        .withReserveBytes(DeviceConfig.RESERVE_BYTES_MIN)
                        .withJournalBytes(DeviceConfig.JOURNAL_BYTES_MIN)
                        .withMemory(1 << 20, 1 << 20);
        RocksChunkDevice.format(config, RandomSource.system());
        device = RocksChunkDevice.open(config, _ -> false);
    }

    @AfterEach
    void close() {
        device.close();
    }

    private Replica load(ChunkDevice from, PgId pg, PgRules rules) {
        return new Replica(
                pg,
                from,
                shard,
                SETTINGS,
                rules,
                new Recording(() -> isKept, () -> isFormat6, budget));
    }

    /** Each entry is for the chunk with its number. */
    private static LogEntry entry(long sequence) {
        var chunk = new ChunkId(new VolumeId(1), ChunkId.FIRST_LAYER, sequence);
        return new LogEntry(1, sequence, LogEntry.Kind.TRIM, new BlockRange(chunk, 0, 1));
    }

    private Replica withEntries(int count) throws InterruptedException {
        Replica replica = load(device, PG, PgRules.ALL);
        for (long sequence = 1; sequence <= count; sequence++) {
            replica.append(entry(sequence), Blocks.checksummed(Payload.EMPTY), true, _ -> {});
            replica.commitTo(sequence);
        }
        settle(replica);
        return replica;
    }

    private void settle(Replica replica) throws InterruptedException {
        while (replica.hasWritesInFlight()) {
            shard.runOne();
        }
    }

    /** The entries that the record and the log list. */
    private List<Long> known(Replica replica) throws InterruptedException {
        List<Long> sequences = new ArrayList<>();
        for (ChangeCursor cursor = replica.changes().cursor(); !cursor.isAtEnd(); shard.runOne()) {
            cursor.next(page -> page.forEach(change -> sequences.add(change.sequence())));
        }
        replica.log().forEach(entry -> sequences.add(entry.sequence()));
        return sequences;
    }

    @Test
    void everyEntryIsInTheLogOrTheRecordUntilThatIsNotNeeded() throws InterruptedException {
        withEntries(100);
        Replica replica = load(device, PG, PgRules.ALL);
        assertThat(replica.log()).hasSizeLessThanOrEqualTo(8);
        assertThat(replica.changes().history().has(entry(1))).isTrue();
        assertThat(known(replica)).isEqualTo(LongStream.rangeClosed(1, 100).boxed().toList());

        isKept = false;
        replica.updateChangeRecord();
        settle(replica);
        assertThat(known(replica)).hasSameSizeAs(replica.log());
        assertThat(device.load(PG).history().length()).isZero();
    }

    /** An older build, or a recovery, changes the log and leaves the record as it is. */
    @Test
    void aRecordThatDoesNotAdjoinTheLogIsIgnored() throws InterruptedException {
        long first = withEntries(100).log().getFirst().sequence();
        List<Boolean> trimmed = new ArrayList<>();
        device.write(List.of(new StoreOp.TrimLog(PG, first)), shard, _ -> trimmed.add(true));
        while (trimmed.isEmpty()) {
            shard.runOne();
        }

        assertThat(load(device, PG, PgRules.ALL).changes().history().has(entry(1))).isFalse();
        assertThat(
                        load(device, PG, PgRules.without(Rule.RECORD_ADJOINS_LOG))
                                .changes()
                                .history()
                                .has(entry(1)))
                .isTrue();
    }

    /** Also if the replica was not open during the upgrade. */
    @Test
    void aRecordFromFormatVersion5IsDeletedAfterTheUpgrade() throws InterruptedException {
        isFormat6 = false;
        withEntries(100);
        assertThat(load(device, PG, PgRules.ALL).changes().history().has(entry(1))).isTrue();

        isFormat6 = true;
        Replica replica = load(device, PG, PgRules.ALL);
        assertThat(replica.changes().history().has(entry(1))).isFalse();
        replica.changes().limit();
        settle(replica);
        assertThat(known(replica)).hasSameSizeAs(replica.log());
    }

    @Test
    void aRecordBeyondTheBudgetIsDeletedWithoutAnotherEntry() throws InterruptedException {
        withEntries(100);
        budget = new ChangeBudget(50);
        Replica replica = load(device, PG, PgRules.ALL);

        replica.changes().limit();
        while (replica.changes().history().has(entry(1))) {
            shard.runOne();
        }

        settle(replica);
        assertThat(known(replica)).hasSameSizeAs(replica.log());
    }

    @Test
    void aSplitGivesTheChildItsPartOfARecordOfSeveralPages() throws InterruptedException {
        int count = 5_000;
        long firstInLog = withEntries(count).log().getFirst().sequence();
        Striping striping = new Striping(1, 2);
        PgId child = new PgId(1, 1);
        SplitDevice split = new SplitDevice(device);
        List<Boolean> opened = new ArrayList<>();
        split.open(PG, striping, shard, opened::add);
        while (opened.isEmpty()) {
            shard.runOne();
        }

        Replica replica = load(split, child, PgRules.ALL);
        assertThat(replica.changes().history().has(entry(1))).isTrue();
        assertThat(known(replica))
                .isEqualTo(
                        LongStream.rangeClosed(1, count)
                                .filter(each -> each >= firstInLog || striping.holds(child, each))
                                .boxed()
                                .toList());
    }
}
