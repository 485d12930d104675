package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** A command line loads only the command that it names, and that command is complete. */
class SubcommandsTest {
    @Test
    void everyCommandIsTheSameWhenLoadedAlone() {
        List<CommandLine> open = new ArrayList<>(Main.commandLine().getSubcommands().values());
        assertThat(open).hasSizeGreaterThan(30);
        while (!open.isEmpty()) {
            CommandLine whole = open.removeLast();
            String[] words =
                    whole.getCommandSpec().qualifiedName().substring("ashlar ".length()).split(" ");
            CommandLine alone = Main.commandLine(words);
            for (String word : words) {
                alone = alone.getSubcommands().get(word);
            }
            assertThat(alone.getUsageMessage()).isEqualTo(whole.getUsageMessage());
            open.addAll(whole.getSubcommands().values());
        }
    }

    @Test
    void theOtherVerbsAreNotLoaded() {
        CommandLine line = Main.commandLine("volume", "list", "--api", "create");

        assertThat(line.getSubcommands()).containsOnlyKeys("volume");
        assertThat(line.getSubcommands().get("volume").getSubcommands())
                .containsKey("list")
                .doesNotContainKey("create");
    }
}
