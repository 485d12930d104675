package io.ashlar.metadata.ratis;

import io.ashlar.common.Check;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.ratis.links.Address;
import io.ashlar.metadata.ratis.server.GuardedGrpc;
import java.io.File;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Ratis's configuration. Safe defaults are stated explicitly too, so that an upgrade cannot change
 * them.
 */
final class RatisProperties {
    /**
     * About 5,000 entries. Ratis purges only whole segments, and keeps their entries on the heap at
     * several times their size.
     */
    private static final SizeInBytes SEGMENT_BYTES = SizeInBytes.valueOf("1MB");

    private static final int SNAPSHOTS_KEPT = 3;

    /**
     * Retry policy for an unresponsive follower: delays and counts. The default backs off to 5 s,
     * which delays a returning node by as much.
     */
    private static final String RETRY_FOLLOWER = "10ms,10, 300ms,1000000000";

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CLOSE_AFTER_PAUSE = Duration.ofSeconds(60);

    private RatisProperties() {}

    static RaftProperties of(EngineConfig config, RaftDirectory directory) {
        RaftProperties properties = new Properties(directory);
        durability(properties);
        snapshots(properties, config.timing());
        reads(properties, config.timing());
        network(properties, config);
        // Must hold regardless of system properties and future defaults.
        Check.argument(
                !RaftServerConfigKeys.Log.unsafeFlushEnabled(properties)
                        && !RaftServerConfigKeys.Log.asyncFlushEnabled(properties),
                "the log must be synced before it is acknowledged");
        return properties;
    }

    /** For a client that gets the whole control state in one message. */
    static RaftProperties forView(RaftProperties usual) {
        RaftProperties properties = new RaftProperties(usual);
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(Integer.MAX_VALUE));
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, time(VIEW_TIMEOUT));
        return properties;
    }

    /**
     * Bypasses Ratis's parsing of directory names, which splits at commas, expands variables and
     * trims blanks.
     */
    private static final class Properties extends RaftProperties {
        private final List<File> raft;
        private final File removed;

        Properties(RaftDirectory directory) {
            raft = List.of(directory.raft().toFile());
            removed = directory.removed().toFile();
        }

        @Override
        public List<File> getFiles(String name, List<File> absent) {
            return name.equals(RaftServerConfigKeys.STORAGE_DIR_KEY)
                    ? raft
                    : super.getFiles(name, absent);
        }

        @Override
        public File getFile(String name, File absent) {
            return name.equals(RaftServerConfigKeys.REMOVED_GROUPS_DIR_KEY)
                    ? removed
                    : super.getFile(name, absent);
        }
    }

    private static void durability(RaftProperties properties) {
        RaftServerConfigKeys.Log.setUseMemory(properties, false);
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        // PromptAppender sends the commit index without an entry and its fsync.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // Composed appends confirm entries that were not written, see AppendGuard.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setCorruptionPolicy(
                properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SEGMENT_BYTES);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SEGMENT_BYTES);
        RaftServerConfigKeys.setCloseThreshold(properties, time(CLOSE_AFTER_PAUSE));
    }

    private static void snapshots(RaftProperties properties, EngineConfig.Timing timing) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, timing.snapshotEntries());
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, SNAPSHOTS_KEPT);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, timing.keepEntries());
        RaftServerConfigKeys.Log.setPurgeGap(
                properties, Math.clamp(timing.snapshotEntries() / 2, 1, 1024));
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
    }

    /**
     * Reads use a read index: a leader lease would trade safety for latency. LeadConfirmations, not
     * Ratis, confirms the leadership with a majority.
     */
    private static void reads(RaftProperties properties, EngineConfig.Timing timing) {
        RaftServerConfigKeys.Read.setOption(
                properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
        RaftServerConfigKeys.Read.setLeaderHeartbeatCheckEnabled(properties, false);
        RaftServerConfigKeys.Read.setTimeout(
                properties, time(timing.electionMax().multipliedBy(2)));
    }

    private static void network(RaftProperties properties, EngineConfig config) {
        EngineConfig.Timing timing = config.timing();
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, time(timing.electionMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, time(timing.electionMax()));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, time(REQUEST_TIMEOUT));
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, RETRY_FOLLOWER);
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, time(REQUEST_TIMEOUT));
        Address address = Address.parse(config.raftAddress());
        RaftConfigKeys.Rpc.setType(properties, new GuardedGrpc());
        GrpcConfigKeys.Server.setHost(properties, address.host());
        GrpcConfigKeys.Server.setPort(properties, address.port());
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf("32MB"));
    }

    static TimeDuration time(Duration duration) {
        return TimeDuration.valueOf(
                duration.toMillis(), java.util.concurrent.TimeUnit.MILLISECONDS);
    }
}
