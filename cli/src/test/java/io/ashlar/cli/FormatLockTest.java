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
        List<String> baseline = Files.readAllLines(fileOf(FormatVersion.BASELINE));
        List<String> second = Files.readAllLines(fileOf(2));
        List<String> third = Files.readAllLines(fileOf(3));
        List<String> fourth = Files.readAllLines(fileOf(4));
        List<String> fifth = Files.readAllLines(fileOf(5));
        List<String> sixth = Files.readAllLines(fileOf(6));
        inventory
                .records()
                .forEach((line, record) -> {
                    boolean isCommand = Command.class.isAssignableFrom(record);
                    if (Command.Version6.class.isAssignableFrom(record)) {
                        assertThat(sixth).as("the commands of version 6" + HELP).contains(line);
                    } else if (Command.Version5.class.isAssignableFrom(record)) {
                        assertThat(fifth).as("the commands of version 5" + HELP).contains(line);
                    } else if (Command.Version4.class.isAssignableFrom(record)) {
                        assertThat(fourth).as("the commands of version 4" + HELP).contains(line);
                    } else if (Command.Version3.class.isAssignableFrom(record)) {
                        assertThat(third).as("the commands of version 3" + HELP).contains(line);
                    } else if (Command.Version2.class.isAssignableFrom(record)) {
                        assertThat(second).as("the commands of version 2" + HELP).contains(line);
                    } else if (isCommand
                            ? !baseline.contains(line)
                            : PeerMessage.class.isAssignableFrom(record) && sixth.contains(line)) {
                        Class<?> general = isCommand ? Command.class : PeerMessage.class;
                        assertThat(record.getMethods())
                                .as("the methods of " + line + HELP)
                                .filteredOn(method -> method.getDeclaringClass() != general)
                                .extracting(Method::getName)
                                .contains(isCommand ? "formatVersion" : "wireVersion");
                    }
                });
    }
}
