package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Locks the tags in the tables of {@code Variants}. They belong to released formats, and {@link
 * FormatLockTest} cannot see them, because the annotation is not kept in class files.
 */
class VariantTagsTest {
    private static final Pattern TAG =
            Pattern.compile("@Tag\\(\\s*code = ([\\w.]+),\\s*type = ([\\w.]+)[.]class\\)");

    @Test
    void everyRecordKeepsItsTag() throws IOException {
        List<String> tags = new ArrayList<>();
        for (String module : List.of("common", "metadata")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    TAG.matcher(Files.readString(file))
                            .results()
                            .forEach(tag -> tags.add(tag.group(2) + " " + tag.group(1)));
                }
            }
        }
        assertThat(tags)
                .containsExactlyInAnyOrderElementsOf(
                        Files.readAllLines(Path.of("src/test/resources/variant-tags.txt")));
    }
}
