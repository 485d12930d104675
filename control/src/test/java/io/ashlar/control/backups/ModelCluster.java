package io.ashlar.control.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.backup.Backup;
import io.ashlar.backup.BackupWriter;
import io.ashlar.backup.Repository;
import io.ashlar.backup.format.Manifest;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.data.Payload;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.FakeSnapshots;
import io.ashlar.testsupport.Fixtures;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The real rules, scheduler and worker of one policy, on the calling thread. */
final class ModelCluster {
    private static final VolumeId DB = new VolumeId(1);
    private static final BackupWriter.Limits LIMITS = new BackupWriter.Limits(2500, 1);

    final FakeMetadata metadata = Fixtures.founded();
    final FaultyStore.Client client;

    /** The seeds of the volume's slices. */
    final NavigableMap<Long, Long> slices = new TreeMap<>();

    private final ModelSite site;
    private final Map<Long, NavigableMap<Long, Long>> byLayer = new HashMap<>();
    private final BackupScheduler scheduler;
    private long nanos;

    private ModelCluster(ModelSite site) {
        this.site = site;
        this.client = site.store.new Client();
        this.scheduler =
                new BackupScheduler(
                        metadata,
                        new FakeSnapshots(metadata),
                        _ -> true,
                        new Environment(
                                () -> nanos,
                                () -> site.millis,
                                RandomSource.seeded(1),
                                Nonces.system()));
    }

    /** Its first backup is requested. */
    static ModelCluster create(ModelSite site, String policy, int keepLast) {
        ModelCluster cluster = new ModelCluster(site);
        var repository =
                new BackupRepository(
                        "nas",
                        "/nas",
                        "",
                        "",
                        "",
                        "",
                        new Sealed(new KeyId(1), Payload.EMPTY),
                        BackupRepository.Options.NONE);
        cluster.metadata.apply(new BackupCommand.SetBackupRepository(repository, Optional.empty()));
        cluster.metadata.apply(
                new VolumeCommand.CreateVolume(
                        "db",
                        "default",
                        ModelSnapshot.BYTES,
                        1 << 22,
                        512,
                        0,
                        Fixtures.node(1, 101).process(),
                        -1));
        cluster.setPolicy(policy, keepLast);
        Arrays.stream(ModelSnapshot.SLICES)
                .forEach(slice -> cluster.slices.put(slice, site.random.nextLong(1L << 40)));
        return cluster;
    }

    void setPolicy(String name, int keepLast) {
        var settings =
                new BackupPolicy.Settings(
                        "nas", 0, 0, new BackupPolicy.Keep(keepLast, 0, 0, 0), 0, 0);
        metadata.apply(
                new BackupCommand.SetBackupPolicy(
                        name,
                        new TreeSet<>(List.of(DB)),
                        settings,
                        new UUID(site.random.nextLong(), 1),
                        site.millis));
    }

    /** A cluster on copies of this one's disks. */
    ModelCluster copy() {
        ModelCluster copy = new ModelCluster(site);
        copy.metadata.replaceState(metadata.state());
        copy.slices.putAll(slices);
        copy.byLayer.putAll(byLayer);
        return copy;
    }

    BackupPolicy policy() {
        return metadata.state().backups().policies().firstEntry().getValue();
    }

    BackupStatus status() {
        return policy().status();
    }

    String lastId() {
        return Backup.id(status().series(), status().last().orElseThrow().number());
    }

    void write(int count) {
        for (int i = 0; i < count; i++) {
            long slice = ModelSnapshot.SLICES[site.random.nextInt(ModelSnapshot.SLICES.length)];
            slices.put(slice, site.random.nextLong(1L << 40));
        }
    }

    void request(Consumer<BackupStatusBuilder> change) {
        metadata.apply(
                new BackupCommand.SetBackupStatus(
                        policy().name(), policy().revision(), status().with(change)));
    }

    /** Changes the volume, and backs it up a day later. Returns the id. */
    String backUp() {
        site.millis += ModelSite.DAY;
        write(2);
        request(next -> next.isRequested(true));
        assertThat(settle()).as("%s", status()).isTrue();
        return lastId();
    }

    void verify() {
        request(next -> next.verification(next.verification().opened()));
        assertThat(settle()).as("%s", status()).isTrue();
    }

    Cleanup cleanup() {
        return new Cleanup(
                new ControlAccess(metadata, Environment.system(System::nanoTime)),
                Repository.open(client, ModelSite.KEY),
                site.millis,
                false);
    }

    /** Returns whether the policy has become idle. */
    boolean settle() {
        for (int i = 0; i < 12 && !isIdle(); i++) {
            step();
        }
        return isIdle();
    }

    boolean isIdle() {
        return status().task().isEmpty()
                && !status().isRequested()
                && !(status().verification().isOpen() && status().last().isPresent());
    }

    /** Lets the scheduler assign a task, and runs one attempt of it. */
    void step() {
        schedule();
        status().task()
                .filter(task -> !task.isFailed())
                .ifPresent(task ->
                        new BackupWorker(
                                        new Assignment(
                                                metadata,
                                                System::nanoTime,
                                                policy().name(),
                                                task.id(),
                                                task.kind()),
                                        context())
                                .run());
    }

    void schedule() {
        for (int i = 0; i < 2; i++) { // The first round notices a failure, and the second retries.
            nanos += TimeUnit.HOURS.toNanos(1);
            site.millis++;
            scheduler.runOnce();
            status().running()
                    .ifPresent(run ->
                            site.snapshots.computeIfAbsent(
                                    run.millis(),
                                    _ -> {
                                        byLayer.put(run.layers().get(DB), new TreeMap<>(slices));
                                        return new TreeMap<>(slices);
                                    }));
        }
    }

    private WorkerContext context() {
        return new WorkerContext(
                (_, _) -> Repository.open(client, ModelSite.KEY),
                (_, _, layer, last) ->
                        snapshot(
                                layer,
                                last.map(run -> snapshot(run.layers().get(DB), null)).orElse(null)),
                CallingThread::new,
                LIMITS,
                new Environment(
                        System::nanoTime,
                        () -> site.millis,
                        RandomSource.seeded(1),
                        count -> {
                            byte[] bytes = new byte[count];
                            site.random.nextBytes(bytes);
                            return bytes;
                        }));
    }

    /** Like real ones, the snapshots of two copies of a cluster have the same ids. */
    private ModelSnapshot snapshot(long layer, ModelSnapshot base) {
        var settings =
                new Manifest.Settings(
                        "db",
                        new UUID(1, 1),
                        new UUID(2, layer),
                        ModelSnapshot.BYTES,
                        512,
                        false,
                        new TreeMap<>());
        return new ModelSnapshot(settings, byLayer.get(layer), base);
    }

    /** Keeps the order of requests the same in each run of a seed. */
    private static final class CallingThread extends AbstractExecutorService {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
