package io.ashlar.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One fuzz target (ADR 10).
 *
 * @param name for {@code bin/test fuzz --target}
 * @param type has the static method {@code fuzzerTestOneInput}
 * @param run that method
 * @param seeds the inputs that fuzzing starts from
 */
public record FuzzTarget(
        String name, Class<?> type, Consumer<byte[]> run, Supplier<List<byte[]>> seeds) {
    private static final Path FINDINGS = Path.of("src/test/resources/fuzz");

    /** Runs empty inputs, the seeds and all past findings, without a fuzzer. */
    public void replay() {
        run.accept(new byte[0]);
        run.accept(new byte[100]);
        seeds.get().forEach(run);
        for (Path file : found()) {
            try {
                run.accept(read(file));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(file + " fails", e);
            }
        }
    }

    @Override
    public String toString() {
        return name;
    }

    /** The directory of inputs that once failed: {@code NAME.hex}, comments after {@code #}. */
    Path findings() {
        return FINDINGS.resolve(type.getSimpleName());
    }

    /** The inputs that once failed. */
    List<Path> found() {
        if (!Files.isDirectory(findings())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(findings())) {
            return files.filter(file -> file.toString().endsWith(".hex")).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The bytes of a file of hexadecimal digits. */
    static byte[] read(Path file) {
        try {
            List<String> lines = new ArrayList<>();
            for (String line : Files.readAllLines(file)) {
                lines.add(line.replaceFirst("#.*", "").replace(" ", ""));
            }
            return HexFormat.of().parseHex(String.join("", lines));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
