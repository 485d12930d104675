package io.ashlar.node.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.crypt.KeyFile;
import io.ashlar.common.crypt.KeyFileException;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.control.core.LocalKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts without its keys, finds them when they come, and keeps them when they go. */
class KeyRingTest {
    @TempDir Path directory;

    @Test
    void looksAtTheFileAgainAndAgain() throws IOException, KeyFileException {
        Path file = directory.resolve("keys");
        KeyRing ring = KeyRing.open(Optional.of(file));
        assertThat(ring.read().keys().ids()).isEmpty();
        assertThat(ring.read().problem().orElseThrow()).contains("no such file");
        KeyId first = KeyFile.add(file);
        assertThat(ring.read().keys().ids()).containsExactly(first);
        assertThat(ring.read().problem()).isEmpty();
        KeyId second = KeyFile.add(file);
        assertThat(ring.read().keys().ids()).containsExactly(first, second);
        Files.delete(file);
        assertThat(ring.read().keys().ids()).containsExactly(first, second);
        assertThat(ring.read().problem()).isPresent();
    }

    @Test
    void withoutAFileThereIsNoKeyAndNoProblem() {
        KeyRing ring = KeyRing.open(Optional.empty());
        assertThat(ring.read()).isEqualTo(LocalKeys.NONE);
    }
}
