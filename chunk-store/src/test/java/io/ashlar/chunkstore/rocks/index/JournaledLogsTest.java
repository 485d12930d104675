package io.ashlar.chunkstore.rocks.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Payload;
import io.ashlar.common.time.BootTimeClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** A log loads as it was written, wherever checkpoints, crashes and the upgrade fall. */
class JournaledLogsTest {
    private static final PgId PG = new PgId(1, 0);
    private static final int STEPS = 1500;

    @TempDir Path directory;
    private RocksStore store;
    private GroupRecords records;
    private JournaledLogs logs;
    private RandomSource random = RandomSource.seeded(0);

    private final List<byte[]> journal = new ArrayList<>();
    private final TreeMap<Long, LogEntry> log = new TreeMap<>();
    private Optional<Long> committed = Optional.empty();
    private long sequence;
    private long epoch;

    @BeforeEach
    void open() throws RocksDBException {
        DeviceConfig config =
                DeviceConfig.of(directory, new UUID(1, 2), new NodeId(1), new BootTimeClock())
                        .withNativeDirectory(Path.of("target", "native"));
        store = new RocksStore(config, directory.resolve("db"), true, Optional.empty());
        replayFrom(0);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void replayFrom(int first) throws RocksDBException {
        records =
                new GroupRecords(
                        store.db(), store.logFamily(), store.stateFamily(), store.readOptions());
        logs = new JournaledLogs(store, records);
        for (byte[] batch : journal.subList(first, journal.size())) {
            store.apply(batch);
            logs.apply(batch);
        }
    }

    private void commit(Batch batch) throws RocksDBException {
        journal.add(batch.contents());
        store.apply(journal.getLast());
        logs.apply(journal.getLast());
    }

    private LogEntry entry(long number) {
        ChunkId chunk = new ChunkId(new VolumeId(7), 1, random.nextInt(1000));
        var marks =
                Collections.nCopies(random.nextInt(3), new CompareMark(0, 512, 1, 2, 3, 4, number));
        LogEntry entry =
                new LogEntry(
                        epoch, number, LogEntry.Kind.WRITE, new BlockRange(chunk, 3, 2), marks);
        log.put(number, entry);
        return entry;
    }

    private void change(LogWriter writer, Batch batch) {
        switch (random.nextInt(40)) {
            case 0, 1, 2 -> {
                long through = Math.max(0, sequence - random.nextInt(40));
                log.headMap(through, true).clear();
                writer.trimLog(batch, PG, through);
            }
            case 3, 4, 5 -> {
                committed = Optional.of((long) random.nextInt(100));
                writer.putCommitted(batch, PG, committed.orElseThrow());
            }
            case 6 -> { // the journal records with which a catch-up ended before format version 5
                long below = Math.max(1, sequence - random.nextInt(20));
                log.headMap(below).clear();
                writer.trimLog(batch, PG, below - 1);
                entriesBelow(below).forEach(entry -> writer.append(batch, PG, entry));
            }
            case 7 -> {
                sequence = Math.max(0, sequence - random.nextInt(30));
                epoch++;
                log.clear();
                writer.replaceLog(batch, PG, entriesBelow(sequence + 1));
            }
            case 8 -> {
                log.clear();
                committed = Optional.empty();
                writer.drop(batch, PG);
            }
            default -> writer.append(batch, PG, entry(++sequence));
        }
    }

    private List<LogEntry> entriesBelow(long below) {
        List<LogEntry> entries = new ArrayList<>();
        for (long number = Math.max(1, below - random.nextInt(8)); number < below; number++) {
            entries.add(entry(number));
        }
        return entries;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void agreesWithAModel(int seed) throws RocksDBException {
        random = RandomSource.seeded(seed);
        int released = 0;
        for (int step = 0; step < STEPS; step++) {
            Batch batch = new Batch();
            change(step < 100 * seed ? records : logs, batch);
            commit(batch);
            while (random.nextInt(5) == 0) {
                if (random.nextInt(3) == 0) {
                    replayFrom(released);
                } else {
                    logs.save(journal.size());
                    // A crash may come between the flush and the release of the journal.
                    released = random.nextInt(2) == 0 ? journal.size() : released;
                }
            }
            assertThat(logs.load(PG))
                    .as("step %s", step)
                    .isEqualTo(
                            new GroupContents(
                                    List.copyOf(log.values()),
                                    committed.orElse(0L),
                                    Payload.EMPTY));
            assertThat(logs.groups())
                    .as("step %s", step)
                    .isEqualTo(log.isEmpty() && committed.isEmpty() ? Set.of() : Set.of(PG));
        }
    }

    @Test
    void storesOneKeyPerCheckpointAndDeletesItWhenItIsTrimmed() throws RocksDBException {
        for (int checkpoint = 1; checkpoint <= 10; checkpoint++) {
            Batch batch = new Batch();
            for (int i = 0; i < 100; i++) {
                logs.append(batch, PG, entry(++sequence));
            }
            logs.trimLog(batch, PG, Math.max(0, sequence - 250));
            commit(batch);
            assertThat(storedKeys()).isEqualTo(Math.min(checkpoint - 1, 3));
            logs.save(journal.size());
            assertThat(storedKeys()).isEqualTo(Math.min(checkpoint, 3));
        }
        assertThat(logs.load(PG).log()).isEqualTo(List.copyOf(log.tailMap(751L).values()));
    }

    private int storedKeys() {
        int count = 0;
        try (RocksIterator keys = store.db().newIterator(store.logFamily())) {
            for (keys.seekToFirst(); keys.isValid(); keys.next()) {
                count++;
            }
        }
        return count;
    }
}
