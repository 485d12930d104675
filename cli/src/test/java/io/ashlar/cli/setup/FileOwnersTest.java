package io.ashlar.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.files.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileOwnersTest {
    @TempDir private Path root;

    @Test
    void theMetadataDirectoryIsCreatedOnlyOnceItsDiskIsMounted() throws IOException {
        Path mountPoint = Files.createDirectory(root.toRealPath().resolve("ssd"));
        Path metadata = mountPoint.resolve("ashlar");
        String entry = "/dev/sdb " + mountPoint + " ext4 defaults 0 0\n";
        var mounts = new MountTable(root.resolve("fstab"), root.resolve("mounts"));
        Files.writeString(mounts.declared(), entry);

        assertThatThrownBy(() -> FileOwners.createOnItsDisk(metadata, mounts))
                .hasMessageContaining(mountPoint + ", which is not mounted");
        assertThat(metadata).doesNotExist();

        Files.writeString(mounts.mounted(), entry);
        FileOwners.createOnItsDisk(metadata, mounts);
        assertThat(metadata).isDirectory();
    }
}
