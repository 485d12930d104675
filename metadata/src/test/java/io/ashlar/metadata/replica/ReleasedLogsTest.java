package io.ashlar.metadata.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.SnapshotCodec;
import io.ashlar.metadata.wire.SnapshotCodec.Snapshot;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The Raft log of each release still gives the states and outcomes that the release computed.
 *
 * <p>An archive in {@code released} has the log segments and snapshots of node 1 of that release's
 * data set. The set of 352146a ends in a crash, so its last snapshot was made by that release's
 * {@link ControlReplica} from the log.
 */
@ParameterizedClass
@ValueSource(
        strings = {"add8f14", "b07a01c", "82c19df", "612d197", "d2d2ae4", "b6d8785", "352146a"})
final class ReleasedLogsTest {
    private final String release;
    private final SortedMap<Long, LogEntryProto> log = new TreeMap<>();
    private final SortedMap<Long, byte[]> snapshots = new TreeMap<>();

    ReleasedLogsTest(String release) {
        this.release = release;
    }

    @BeforeEach
    void read(@TempDir Path directory) throws IOException {
        try (var zip =
                new ZipInputStream(
                        getClass().getResourceAsStream("/released/" + release + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                if (entry.getName().startsWith("snapshot.")) {
                    var position =
                            SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file.toFile());
                    snapshots.put(position.getIndex(), zip.readAllBytes());
                } else {
                    Files.copy(zip, file);
                    LogSegment.readSegmentFile(
                            file.toFile(),
                            LogSegmentPath.matchLogSegment(file).getStartEnd(),
                            SizeInBytes.valueOf("16MB"),
                            RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                            null,
                            each -> log.put(each.getIndex(), each));
                }
            }
        }
        assertThat(log.lastKey()).as("the log begins at 0, without gaps").isEqualTo(log.size() - 1);
        assertThat(snapshots).hasSize(2);
    }

    @Test
    void aReplayFromIndexZeroGivesEachSnapshot() throws Exception {
        ControlReplica replica = new ControlReplica();
        long from = 0;
        for (long index : snapshots.keySet()) {
            replay(replica, from, index);
            assertIsSnapshot(replica, index);
            from = index + 1;
        }
    }

    @Test
    void aReplayFromTheFirstSnapshotGivesTheLast() throws Exception {
        ControlReplica replica = new ControlReplica();
        replica.load(snapshots.get(snapshots.firstKey()));
        replay(replica, snapshots.firstKey() + 1, snapshots.lastKey());
        assertIsSnapshot(replica, snapshots.lastKey());
    }

    private void replay(ControlReplica replica, long first, long last) {
        for (LogEntryProto entry : log.subMap(first, last + 1).values()) {
            if (entry.hasStateMachineLogEntry()) {
                var data = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
                replica.apply(entry.getTerm(), entry.getIndex(), Unpooled.wrappedBuffer(data));
            }
        }
    }

    private void assertIsSnapshot(ControlReplica replica, long index) throws Exception {
        Snapshot stored = SnapshotCodec.read(Unpooled.wrappedBuffer(snapshots.get(index)));
        for (RecordComponent part : ControlState.class.getRecordComponents()) {
            assertThat(part.getAccessor().invoke(replica.state()))
                    .as("%s at index %s", part.getName(), index)
                    .isEqualTo(part.getAccessor().invoke(stored.state()));
        }
        assertThat(SnapshotCodec.read(Unpooled.wrappedBuffer(replica.save())).sessions())
                .as("the outcomes at index %s, but for their wording", index)
                .usingRecursiveComparison()
                .withEqualsForType(
                        (one, other) ->
                                one.index() == other.index() && one.reason() == other.reason(),
                        Outcome.Rejected.class)
                .isEqualTo(stored.sessions());
    }
}
