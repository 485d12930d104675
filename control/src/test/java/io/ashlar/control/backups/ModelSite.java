package io.ashlar.control.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.backup.Backup;
import io.ashlar.backup.BackupImage;
import io.ashlar.backup.Catalog;
import io.ashlar.backup.Image;
import io.ashlar.backup.Repository;
import io.ashlar.backup.SeriesContents;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.common.crypt.Secret;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;

/** A repository, a clock, and the contents of every snapshot that any cluster has taken. */
final class ModelSite {
    static final RepositoryKey KEY = new RepositoryKey(Secret.of(new byte[RepositoryKey.BYTES]));
    static final long DAY = Duration.ofDays(1).toMillis();

    final Random random;
    final FaultyStore store = new FaultyStore();
    final FaultyStore.Client reader = store.new Client();

    /** By the time of the snapshot, which no two have in common. */
    final Map<Long, NavigableMap<Long, Long>> snapshots = new HashMap<>();

    long millis = 20_000 * DAY;

    ModelSite(long seed) {
        random = new Random(seed);
        Repository.openOrCreate(reader, KEY);
    }

    Repository repository() {
        return Repository.open(reader, KEY);
    }

    List<SeriesContents> series() {
        return repository().catalog().all(Duration.ofMinutes(1));
    }

    List<Backup> backups() {
        return Catalog.backups(series());
    }

    Backup find(String name) {
        return repository().catalog().find(name, Duration.ofMinutes(1), true).backup();
    }

    BackupImage image(Backup backup) {
        return BackupImage.of(repository().series(backup.series()), backup.run(), "db");
    }

    /** Throws a {@link StorageException} if it cannot be read. */
    void assertRestores(Backup backup) {
        Image image = image(backup);
        for (long slice : ModelSnapshot.SLICES) {
            byte[] data = image.read(slice * ModelSnapshot.SLICE, ModelSnapshot.SLICE);
            assertThat(
                            Arrays.mismatch(
                                    data,
                                    ModelSnapshot.slice(snapshots.get(backup.millis()).get(slice))))
                    .as("the first wrong byte in slice %s of %s", slice, backup.id())
                    .isEqualTo(-1);
        }
    }

    /** Returns their ids. */
    List<String> assertAllRestore() {
        List<Backup> backups = backups();
        backups.forEach(this::assertRestores);
        return backups.stream().map(Backup::id).toList();
    }
}
