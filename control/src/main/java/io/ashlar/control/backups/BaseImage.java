package io.ashlar.control.backups;

import io.ashlar.backup.BackupImage;
import io.ashlar.backup.Image;
import io.ashlar.backup.Repository;
import io.ashlar.backup.nbd.NbdImage;
import io.ashlar.backup.nbd.NbdSource;
import io.ashlar.backup.store.StorageException;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.control.core.Environment;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.ExternalImages;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The base of one volume. It is opened on demand, and again after a failure. Thread-safe. */
final class BaseImage {
    private static final Logger LOG = LoggerFactory.getLogger(BaseImage.class);

    /** For this long after a failure, reads fail without a request. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A failure is reported for this long, and a read that takes longer is reported too. */
    private static final long PROBLEM_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Failure(String message, long nanos) {}

    private final VolumeId volume;
    private final ExternalBase base;
    private final Supplier<ControlState> state;
    private final Repositories repositories;
    private final Environment env;
    private final Map<Thread, Long> readsBegun = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Image> image = new AtomicReference<>();
    private final Lock opening = new ReentrantLock();
    private volatile @Nullable Failure outage;
    private volatile @Nullable Failure damage;

    BaseImage(
            VolumeId volume,
            ExternalBase base,
            Supplier<ControlState> state,
            Repositories repositories,
            Environment env) {
        this.env = env;
        this.volume = volume;
        this.base = base;
        this.state = state;
        this.repositories = repositories;
    }

    boolean hasJustFailed() {
        Failure last = outage;
        return last != null && env.nanos() - last.nanos() < PAUSE_NANOS;
    }

    /** Blocks; never throws. */
    ExternalImages.Result read(ExternalImages.Read read) {
        readsBegun.put(Thread.currentThread(), env.nanos());
        try {
            Image open = open();
            long data = read.isForHost() ? read.offset() : open.skipZeros(read.offset());
            ExternalImages.Result result =
                    data >= read.offset() + read.length()
                            ? new ExternalImages.Hole(data)
                            : new ExternalImages.Data(
                                    Payload.of(open.read(read.offset(), read.length())));
            outage = null;
            return result;
        } catch (StorageException e) {
            // Without its manifest nothing is readable, which is an outage rather than a bad block.
            if (e.isDataLoss() && image.get() != null) {
                String message =
                        read.length()
                                + " bytes at "
                                + read.offset()
                                + " are lost, since "
                                + e.getMessage()
                                + ", or overwrite or discard that range";
                damage = failed(damage, message);
                return new ExternalImages.Damaged();
            }
            return unavailable(e.getMessage());
        } catch (RuntimeException | LinkageError e) {
            LOG.error("reading the base of {} has failed", volume, e);
            return unavailable(
                    "an unexpected " + e.getClass().getSimpleName() + "; the node's log has more");
        } finally {
            readsBegun.remove(Thread.currentThread());
        }
    }

    private ExternalImages.Result unavailable(String message) {
        outage = failed(outage, message);
        close(); // the repository may get other credentials
        return new ExternalImages.Unavailable();
    }

    private Failure failed(@Nullable Failure former, String message) {
        if (former == null) {
            LOG.warn("{} cannot be filled: {}", state.get().nameOf(volume), message);
        }
        return new Failure(message, env.nanos());
    }

    private Image open() {
        opening.lock();
        try {
            return openLocked();
        } finally {
            opening.unlock();
        }
    }

    private Image openLocked() {
        Image open = image.get();
        if (open == null) {
            open =
                    switch (base) {
                        case ExternalBase.OfNbd nbd ->
                                new NbdImage(new NbdSource(nbd.url(), nbd.bytes()));
                        case ExternalBase.OfBackup backup -> open(backup);
                    };
            image.set(open);
        }
        return open;
    }

    private Image open(ExternalBase.OfBackup backup) {
        Repository repository =
                repositories.open(Repositories.named(state.get(), backup.repository()), _ -> {});
        try {
            return BackupImage.of(
                    repository.series(backup.series()), backup.run(), backup.volume());
        } catch (RuntimeException e) {
            repository.close();
            throw e;
        }
    }

    /** In the form "problem; remedy". */
    Optional<String> problem() {
        if (readsBegun.values().stream().anyMatch(begun -> env.nanos() - begun > PROBLEM_NANOS)) {
            return Optional.of(
                    base.source() + " does not answer; check its server and the network");
        }
        return Stream.of(outage, damage)
                .filter(failure -> failure != null && env.nanos() - failure.nanos() < PROBLEM_NANOS)
                .map(Failure::message)
                .findFirst();
    }

    /** Reads in progress may fail. */
    void close() {
        Image open = image.getAndSet(null);
        if (open != null) {
            open.close();
        }
    }
}
