package io.ashlar.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest {
    @TempDir private Path root;

    @Test
    void aMountPointWithoutItsFileSystemIsUnavailableAndStaysEmpty() {
        ObjectStore store = StoreLocation.directory(root).open();
        List<Runnable> calls =
                List.of(
                        () -> store.put("series/a", new byte[1]),
                        () -> store.get("series/a"),
                        () -> store.get("series/a", 0, 1),
                        () -> store.size("series/a"),
                        () -> store.delete("series/a"));

        for (Runnable call : calls) {
            assertThatThrownBy(call::run)
                    .isInstanceOfSatisfying(
                            StorageException.class,
                            e -> assertThat(e.kind()).isEqualTo(StorageException.Kind.UNAVAILABLE));
        }
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void objectsAreStoredListedAndDeleted() {
        ObjectStore store = StoreLocation.directory(root).open();
        store.put(ObjectStore.MARKER, new byte[1]);
        store.put("series/x/a", new byte[] {1, 2, 3, 4}, 3);

        assertThat(store.get("series/x/a", 1, 2)).containsExactly(2, 3);
        assertThat(store.list("series/x")).containsExactly(new ObjectStore.Entry("a", 3));
        assertThatThrownBy(() -> store.get("series/x/a", 1, 3)).hasMessageContaining("truncated");
        store.delete("series/x/a");
        assertThat(store.size("series/x/a")).isEmpty();
    }

    @Test
    void anObjectIsNeverReplaced() {
        ObjectStore store = StoreLocation.directory(root).open();
        store.put(ObjectStore.MARKER, new byte[] {1});
        store.put(ObjectStore.MARKER, new byte[] {2});
        assertThat(store.get(ObjectStore.MARKER)).containsExactly(1);
        assertThat(store.list("")).hasSize(1);
    }

    /** Nodes with different user ids share the directory through its group. */
    @Test
    void newFilesAndDirectoriesGetThePermissionsOfTheRoot() throws IOException {
        Files.setAttribute(root, "unix:mode", 03770);
        ObjectStore store = StoreLocation.directory(root).open();
        store.put(ObjectStore.MARKER, new byte[1]);
        store.put("series/x/a", new byte[1]);
        assertThat((int) Files.getAttribute(root.resolve("series/x"), "unix:mode") & 07777)
                .isEqualTo(02770);
        assertThat((int) Files.getAttribute(root.resolve("series/x/a"), "unix:mode") & 07777)
                .isEqualTo(0660);
    }
}
