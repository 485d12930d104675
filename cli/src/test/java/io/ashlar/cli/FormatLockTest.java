package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.model.Command;
import io.ashlar.replication.PeerMessage;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Protects rolling upgrades: no format changes without a new {@link FormatVersion}. Each version
 * has a file with the lines of the {@link FormatInventory} that it added.
 */
class FormatLockTest {
    private static final String HELP = "; see 'Changing a format' in CONTRIBUTING.md";

    private static FormatInventory inventory;
    private static final Set<String> LOCKED = new HashSet<>();

    @BeforeAll
    static void read() throws IOException, IllegalAccessException {
        inventory = new FormatInventory();
        for (int number = FormatVersion.BASELINE;
                number <= FormatVersion.NEWEST.number();
                number++) {
            Path file = fileOf(number);
            if (Boolean.getBoolean("golden.update") && Files.notExists(file)) {
                Files.write(file, unlocked());
            }
            assertThat(file).as("the lock of a new version" + HELP).exists();
            LOCKED.addAll(Files.readAllLines(file));
        }
    }

    private static Path fileOf(int version) {
        return Path.of("src/test/resources/formats/version-" + version + ".txt");
    }

    private static List<String> unlocked() {
        return inventory.lines().stream().filter(Predicate.not(LOCKED::contains)).toList();
    }

    @Test
    void everyPartOfAFormatBelongsToAVersion() {
        assertThat(unlocked()).as("new or changed without a new format version" + HELP).isEmpty();
    }

    @Test
    void whatAVersionWroteIsStillWrittenAndRead() {
        assertThat(LOCKED)
                .filteredOn(line -> line.startsWith("fixed ") && !inventory.lines().contains(line))
                .as("versions and golden files that were changed or removed" + HELP)
                .isEmpty();
    }

    @Test
    void laterCommandsAndMessagesNameTheirVersion() throws IOException {
        List<String> newest = Files.readAllLines(fileOf(FormatVersion.NEWEST.number()));
        inventory
                .records()
                .forEach((line, record) -> {
                    if (Command.class.isAssignableFrom(record)) {
                        assertThat(Command.Version6.class.isAssignableFrom(record))
                                .as("whether " + line + " implements Version6" + HELP)
                                .isEqualTo(newest.contains(line));
                    } else if (PeerMessage.class.isAssignableFrom(record)
                            && newest.contains(line)) {
                        assertThat(record.getMethods())
                                .as("the methods of " + line + HELP)
                                .filteredOn(
                                        method -> method.getDeclaringClass() != PeerMessage.class)
                                .extracting(Method::getName)
                                .contains("wireVersion");
                    }
                });
    }
}
