package io.ashlar.cli.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Protects exported streams and state exports, which need their key after a rotation. */
class KeyCommandTest {
    @Test
    void aKeyThatTheClusterNoLongerUsesIsNotListedAsUnused() {
        var old = new Schemas.Key("0ld", List.of(1), 0, 0, 0, 0, 0, 0);
        var newest = new Schemas.Key("4e3", List.of(1), 4, 1, 0, 0, 0, 0);
        assertThat(KeyCommand.keys(List.of(old, newest)))
                .contains("EXPORTS", "Keep the older keys")
                .containsPattern("0ld .* unknown");
    }
}
