package io.ashlar.node.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NumberedLogFilesTest {
    @Test
    void keepsTheNewestFilesWhateverThePathContains(@TempDir Path root) throws IOException {
        Path directory = Files.createDirectory(root.resolve("100%d (x)"));
        Path log = directory.resolve("node.log");
        NumberedLogFiles policy = new NumberedLogFiles(log, 2);
        for (String text : new String[] {"oldest", "older", "newest"}) {
            Files.writeString(log, text);
            policy.rollover();
        }
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("node.log.1", "node.log.2");
        assertThat(directory.resolve("node.log.1")).hasContent("newest");
        assertThat(directory.resolve("node.log.2")).hasContent("older");
    }
}
