package io.ashlar.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node's unit waits for its data disks, and does not depend on them. */
class MountDependenciesTest {
    /** The unit names are those of {@code systemd-escape --path --suffix=mount}. */
    @Test
    void onlyTheMetadataDirectoryIsRequired() {
        List<Path> disks = List.of(Path.of("/.srv/disk-1"), Path.of("/.srv/100% a_b.c:d"));
        assertThat(MountDependencies.dropIn(Path.of("/var/lib/100%"), disks))
                .isEqualTo(
                        """
                        [Unit]
                        RequiresMountsFor="/var/lib/100%%"
                        Wants=\\x2esrv.mount
                        After=\\x2esrv.mount
                        Wants=\\x2esrv-disk\\x2d1.mount
                        After=\\x2esrv-disk\\x2d1.mount
                        Wants=\\x2esrv-100\\x25\\x20a_b.c:d.mount
                        After=\\x2esrv-100\\x25\\x20a_b.c:d.mount
                        """);
    }
}
