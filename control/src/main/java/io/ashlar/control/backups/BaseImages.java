package io.ashlar.control.backups;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.control.checks.BackupChecks;
import io.ashlar.control.core.Environment;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.ExternalImages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads the external bases of volumes for this node's primaries. Each source has its own threads,
 * so one that hangs delays no other. Thread-safe.
 */
public final class BaseImages implements ExternalImages, AutoCloseable {
    private static final int HOST_THREADS = 16;
    private static final int FILL_THREADS = 4;
    private static final int QUEUED_MAX = 1024;
    private static final int IDLE_SECONDS = 30;

    private record Lane(String source, boolean isForHost) {}

    private final NodeId self;
    private final Supplier<ControlState> state;
    private final Repositories repositories;
    private final Environment env;
    private final Map<Lane, ExecutorService> lanes = new ConcurrentHashMap<>();
    private final Map<VolumeId, BaseImage> images = new ConcurrentHashMap<>();

    public BaseImages(
            NodeId self, Supplier<ControlState> state, Repositories repositories, Environment env) {
        this.env = env;
        this.self = self;
        this.state = state;
        this.repositories = repositories;
    }

    @Override
    public void read(Read read, Shard shard, Consumer<Result> done) {
        BaseImage image =
                images.computeIfAbsent(
                        read.volume(),
                        id -> new BaseImage(id, read.base(), state, repositories, env));
        try {
            if (!image.hasJustFailed()) {
                lanes.computeIfAbsent(
                                new Lane(read.base().source(), read.isForHost()), this::executor)
                        .execute(() -> {
                            Result result = image.read(read);
                            shard.execute(() -> done.accept(result));
                        });
                return;
            }
        } catch (RejectedExecutionException _) {
            // Answered below.
        }
        shard.execute(() -> done.accept(new Unavailable()));
    }

    private ExecutorService executor(Lane lane) {
        int threads = lane.isForHost ? HOST_THREADS : FILL_THREADS;
        var executor =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(QUEUED_MAX),
                        env.clock().platformThreads("restore"));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Closes what no volume needs any more. Does not block. */
    public void onState(ControlState now) {
        Map<VolumeId, ExternalBase> bases = now.backups().bases();
        images.forEach((id, image) -> {
            if (id.value() < now.nextVolumeId()
                    && !bases.containsKey(id)
                    && images.remove(id, image)) {
                image.close();
            }
        });
        lanes.forEach((lane, executor) -> {
            if (bases.values().stream().noneMatch(base -> base.source().equals(lane.source))
                    && lanes.remove(lane, executor)) {
                executor.shutdown();
            }
        });
    }

    public List<Condition> conditions() {
        ControlState now = state.get();
        List<Condition> conditions = new ArrayList<>();
        images.forEach((id, image) -> {
            VolumeRecord volume = now.volumes().get(id);
            if (volume != null && now.backups().bases().containsKey(id)) {
                image.problem()
                        .ifPresent(problem ->
                                conditions.add(BackupChecks.stalled(self, volume.name(), problem)));
            }
        });
        return conditions;
    }

    @Override
    public void close() {
        lanes.values().forEach(ExecutorService::shutdownNow);
        images.values().forEach(BaseImage::close);
    }
}
