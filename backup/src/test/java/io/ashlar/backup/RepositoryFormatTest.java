package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A repository of format 1 stays readable. {@code -Dgolden.update=true} writes one where none
 * exists.
 */
class RepositoryFormatTest {
    private static final Path GOLDEN = Path.of("src/test/resources/repository-1.txt");

    @Test
    void aRepositoryOfFormat1Restores() throws IOException {
        Random random = new Random(3);
        SparseSnapshot first = SparseSnapshot.empty("db", IndexPage.BYTES + 8192).next(random, 2);
        SparseSnapshot second = first.next(random, 1);
        if (Boolean.getBoolean("golden.update") && !Files.exists(GOLDEN)) {
            PolicyModel policy = new PolicyModel(new MemoryStore());
            policy.backUp(List.of(first));
            policy.backUp(List.of(second));
            Files.write(
                    GOLDEN,
                    policy.store.objects.entrySet().stream()
                            .map(object ->
                                    object.getKey()
                                            + " "
                                            + Base64.getEncoder().encodeToString(object.getValue()))
                            .toList());
        }
        MemoryStore store = new MemoryStore();
        for (String line : Files.readAllLines(GOLDEN)) {
            String[] object = line.split(" ", 2);
            store.objects.put(object[0], Base64.getDecoder().decode(object[1]));
        }

        Repository repository = Repository.open(store, PolicyModel.KEY);
        Backup newest = repository.catalog().find("nightly", Duration.ofMinutes(1), false).backup();
        assertThat(newest.id()).isEqualTo("00000000-2");
        assertThat(second.blocks()).isNotEmpty();
        first.assertEquals(BackupImage.of(repository.series(newest.series()), 1, "db"));
        second.assertEquals(BackupImage.of(repository.series(newest.series()), 2, "db"));
    }

    @Test
    void aNewerFormatIsRefused() {
        MemoryStore store = new MemoryStore();
        store.put(
                ObjectStore.MARKER,
                "Ashlar backup repository\nformat 2\n".getBytes(StandardCharsets.US_ASCII));

        assertThatThrownBy(() -> Repository.openOrCreate(store, PolicyModel.KEY))
                .hasMessageContaining("upgrade Ashlar");
    }
}
