package io.ashlar.metadata.ratis;

import io.ashlar.common.files.DurableFile;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.wire.IdentityCodec.Identity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.SizeInBytes;

/** Reads and creates the directory of an engine that is not running. */
public final class StoredLog {
    private static final long FIRST_TERM = 1;

    private StoredLog() {}

    /**
     * The end of a log.
     *
     * @param term of its last entry
     * @param millis when it was written last
     */
    public record End(long term, long millis) {}

    /** Receives the entries of a log. */
    public interface Entries {
        void accept(long term, long index, ByteBuffer entry);
    }

    /** The id of the log that a directory holds; empty if it has no readable identity. */
    public static Optional<UUID> idOf(Path directory) {
        return RaftDirectory.identityOf(directory).map(Identity::clusterId);
    }

    /**
     * Gives a state machine the newest snapshot and every entry after it, committed or not.
     *
     * @throws IOException if the log is damaged or has a gap
     */
    public static End replay(EngineConfig config, Entries entries, Consumer<byte[]> snapshot)
            throws IOException {
        RaftDirectory directory = new RaftDirectory(config);
        LogTail.repair(directory.current());
        TermIndex last = TermIndex.valueOf(0, -1);
        long millis = 0;
        Optional<Path> newest = newestSnapshot(directory);
        if (newest.isPresent()) {
            snapshot.accept(Files.readAllBytes(newest.get()));
            last = positionOf(newest.get());
            millis = Files.getLastModifiedTime(newest.get()).toMillis();
        }
        for (LogSegmentPath segment : segments(directory.current())) {
            for (LogEntryProto entry : read(segment)) {
                if (entry.getIndex() <= last.getIndex()) {
                    continue;
                }
                if (entry.getIndex() != last.getIndex() + 1) {
                    throw new IOException(
                            "entries "
                                    + (last.getIndex() + 1)
                                    + " to "
                                    + (entry.getIndex() - 1)
                                    + " are missing");
                }
                if (entry.hasStateMachineLogEntry()) {
                    entries.accept(
                            entry.getTerm(),
                            entry.getIndex(),
                            entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
                }
                last = TermIndex.valueOf(entry);
            }
            millis = Files.getLastModifiedTime(segment.getPath()).toMillis();
        }
        return new End(last.getTerm(), millis);
    }

    /**
     * The index of the last entry or snapshot; -1 if there is neither.
     *
     * @throws IOException if the log is damaged
     */
    public static long lastIndex(EngineConfig config) throws IOException {
        RaftDirectory directory = new RaftDirectory(config);
        LogTail.repair(directory.current());
        long snapshot =
                newestSnapshot(directory).map(file -> positionOf(file).getIndex()).orElse(-1L);
        for (LogSegmentPath segment : segments(directory.current()).reversed()) {
            List<LogEntryProto> entries = read(segment);
            if (!entries.isEmpty()) {
                return Math.max(snapshot, entries.getLast().getIndex());
            }
        }
        return snapshot;
    }

    private static Optional<Path> newestSnapshot(RaftDirectory directory) throws IOException {
        return list(directory.group().resolve("sm")).stream()
                .filter(file ->
                        SimpleStateMachineStorage.SNAPSHOT_REGEX
                                .matcher(file.getFileName().toString())
                                .matches())
                .max(Comparator.comparing(StoredLog::positionOf));
    }

    private static TermIndex positionOf(Path snapshot) {
        return SimpleStateMachineStorage.getTermIndexFromSnapshotFile(snapshot.toFile());
    }

    private static List<LogSegmentPath> segments(Path current) throws IOException {
        return list(current).stream()
                .map(LogSegmentPath::matchLogSegment)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
                .toList();
    }

    private static List<LogEntryProto> read(LogSegmentPath segment) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        LogSegment.readSegmentFile(
                segment.getPath().toFile(),
                segment.getStartEnd(),
                SizeInBytes.valueOf(2L * RatisEngine.RECORD_BYTES_MAX),
                RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                null,
                entries::add);
        return entries;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /**
     * Makes an empty directory that of the only voter of a log which begins after a snapshot. All
     * of it is on stable storage when this returns.
     */
    public static void create(EngineConfig config, long index, byte[] snapshot) throws IOException {
        RaftDirectory directory = new RaftDirectory(config);
        Files.createDirectories(directory.raft());
        try (RaftStorage storage =
                RaftStorage.newBuilder()
                        .setDirectory(directory.group().toFile())
                        .setOption(RaftStorage.StartupOption.FORMAT)
                        .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                        .build()) {
            storage.initialize();
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(FIRST_TERM, null));
        }
        RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
        Peers.toRatis(List.of(new Voter(config.node(), config.raftAddress())))
                .forEach(peer -> voters.addPeers(peer.getRaftPeerProto()));
        LogEntryProto entry =
                LogEntryProto.newBuilder()
                        .setTerm(FIRST_TERM)
                        .setIndex(index)
                        .setConfigurationEntry(voters)
                        .build();
        DurableFile.write(
                directory.current().resolve(AppliedConfiguration.FILE),
                entry.toByteArray(),
                DurableFile.PRIVATE);
        Path file =
                Files.createDirectories(directory.group().resolve("sm"))
                        .resolve(SimpleStateMachineStorage.getSnapshotFileName(FIRST_TERM, index));
        DurableFile.write(file, snapshot, DurableFile.PRIVATE);
        MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
        ReceivedSnapshots.Disk.REAL.sync(file.resolveSibling("."));
        directory.confirm();
    }
}
