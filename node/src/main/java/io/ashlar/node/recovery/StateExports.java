package io.ashlar.node.recovery;

import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Reason;
import io.ashlar.control.core.Environment;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.tasks.Task;
import io.ashlar.control.tasks.TaskRunner;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the control state to every working data disk after each change. Each disk has a thread, so
 * one that hangs or is full blocks nothing else.
 */
public final class StateExports implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateExports.class);

    /** A burst of changes costs a disk at most a tenth of its time, within these bounds. */
    private static final int PAUSE_PER_WRITE_TIME = 10;

    private static final long PAUSE_MILLIS_MIN = 250;
    private static final long PAUSE_MILLIS_MAX = 5_000;
    private static final long RETRY_MILLIS = 2_000;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final Path configurationFile;
    private final ProcessId self;
    private final Environment env;
    private final MetadataClient metadata;
    private final LongSupplier term;
    private final Supplier<List<LocalDevice>> devices;
    private final List<Writer> writers;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Runnable endWatch;
    private @Nullable Encoded encoded;
    private List<TaskRunner.Running> running = List.of();

    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    private record Encoded(StateExport export, byte[] bytes) {}

    public StateExports(
            NodeConfiguration configuration,
            ProcessId self,
            MetadataClient metadata,
            LongSupplier term,
            Supplier<List<LocalDevice>> devices,
            Environment env) {
        this.env = env;
        this.configurationFile = configuration.file();
        this.self = self;
        this.metadata = metadata;
        this.term = term;
        this.devices = devices;
        List<Writer> all = configuration.dataDirectories().stream().map(Writer::new).toList();
        this.writers = all;
        this.endWatch =
                metadata.watch(Runnable::run, _ -> all.forEach(writer -> writer.changes.release()));
    }

    public StateExports start(TaskRunner tasks) {
        running = writers.stream().map(writer -> tasks.start(writer.task())).toList();
        return this;
    }

    /** The data directories whose last export failed, each with the reason. */
    public List<String> problems() {
        return writers.stream().flatMap(writer -> writer.problem.stream()).toList();
    }

    private synchronized Encoded encode(ControlState state) {
        Encoded last = encoded;
        if (last == null || last.export.state().index() < state.index()) {
            StateExport export = new StateExport(state, env.millis(), term.getAsLong());
            last = new Encoded(export, RecoveryFiles.encode(export));
            encoded = last;
        }
        return last;
    }

    /** Writes the last state, if the disks are quick enough. */
    @Override
    public void close() {
        endWatch.run();
        closed.countDown();
        writers.forEach(writer -> writer.changes.release());
        long deadline = env.nanos() + CLOSE_TIMEOUT.toNanos();
        running.forEach(task -> task.await(Duration.ofNanos(deadline - env.nanos())));
    }

    private final class Writer {
        final Semaphore changes = new Semaphore(0);

        volatile Optional<String> problem = Optional.empty();

        private final Path path;
        private final ExportDirectory directory;
        private @Nullable DeviceId device;
        private long index = -1;

        Writer(Path path) {
            this.path = path;
            this.directory = new ExportDirectory(path);
        }

        Task task() {
            return Task.paced("state export to " + path, this::writeNext).onPlatformThread();
        }

        /** Waits within the step, since closing must end the wait without interrupting a write. */
        private Duration writeNext() throws InterruptedException {
            var _ = changes.tryAcquire(RETRY_MILLIS, TimeUnit.MILLISECONDS);
            changes.drainPermits();
            boolean isLast = closed.getCount() == 0;
            long began = env.nanos();
            if (writeIfBehind()) {
                long millis = TimeUnit.NANOSECONDS.toMillis(env.nanos() - began);
                long pause =
                        Math.clamp(
                                millis * PAUSE_PER_WRITE_TIME, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
                var _ = closed.await(pause, TimeUnit.MILLISECONDS);
            }
            return isLast ? Task.END : Duration.ZERO;
        }

        /** A view that lacks this process's registration may be older than the exports. */
        private boolean writeIfBehind() {
            ControlState state = metadata.state();
            Optional<DeviceId> working =
                    devices.get().stream()
                            .filter(each ->
                                    each.directory().equals(path) && each.device().isPresent())
                            .map(LocalDevice::id)
                            .findFirst();
            if (working.isEmpty()) {
                problem = Optional.empty(); // a failed device is reported as that
                return false;
            }
            boolean isNewDevice = !working.get().equals(device);
            if (!state.isRegistered(self)
                    || !state.isFounded()
                    || (!isNewDevice && state.index() <= index)) {
                return false;
            }
            try {
                if (!RocksChunkDevice.identify(path).equals(working)) {
                    // The export would go to the file system below the mount point.
                    problem = Optional.of(path + ": its disk is not mounted");
                    return true;
                }
                Encoded newest = encode(state);
                directory.write(newest.export, newest.bytes);
                if (isNewDevice && Files.isReadable(configurationFile)) {
                    directory.writeConfiguration(Files.readAllBytes(configurationFile));
                }
                device = working.get();
                index = newest.export.state().index();
                problem = Optional.empty();
            } catch (IOException e) {
                onFailure(Reason.of(e));
            } catch (IllegalArgumentException | DeviceException e) {
                // The state is too large for the format, or the device's identity is unreadable.
                onFailure(String.valueOf(e.getMessage()));
            }
            return true;
        }

        private void onFailure(String reason) {
            directory.markOutdated();
            if (problem.isEmpty()) {
                LOG.warn("the control state cannot be backed up in {}: {}", path, reason);
            }
            problem = Optional.of(path + ": " + reason);
        }
    }
}
