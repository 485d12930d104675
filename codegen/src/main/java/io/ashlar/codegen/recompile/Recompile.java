package io.ashlar.codegen.recompile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compiles only the edited source files, if no other file can depend on the edits: that is, if
 * their {@link Abi} is unchanged. It updates all of their modules, or none.
 */
public final class Recompile {
    private Recompile() {}

    /**
     * The arguments are an empty directory, the directory with copies of the modules' JARs, and the
     * edited files. If Maven must build instead, it prints why and exits with 1.
     */
    public static void main(String[] arguments) throws IOException {
        List<Path> paths = Stream.of(arguments).map(Path::of).toList();
        Optional<String> refusal = run(paths.get(0), paths.get(1), paths.subList(2, paths.size()));
        refusal.ifPresent(System.out::println);
        System.exit(refusal.isPresent() ? 1 : 0);
    }

    /** Returns why nothing was updated, if so. */
    static Optional<String> run(Path scratch, Path libraries, List<Path> edited)
            throws IOException {
        Map<Path, List<Path>> byModule = new TreeMap<>();
        for (Path file : edited) {
            String name = file.toAbsolutePath().toString();
            int sources = name.lastIndexOf("/" + ModuleUpdate.SOURCES + "/");
            // The annotations of a package affect all of its files.
            if (sources < 0 || !name.endsWith(".java") || name.endsWith("package-info.java")) {
                return Optional.of(file + " has changed");
            }
            byModule.computeIfAbsent(Path.of(name.substring(0, sources)), _ -> new ArrayList<>())
                    .add(Path.of(name));
        }
        List<ModuleUpdate> updates = new ArrayList<>();
        for (Map.Entry<Path, List<Path>> module : byModule.entrySet()) {
            Path output = Files.createTempDirectory(scratch, "classes");
            ModuleUpdate update =
                    new ModuleUpdate(module.getKey(), module.getValue(), output, libraries);
            Optional<String> refusal = update.compile();
            if (refusal.isPresent()) {
                return refusal;
            }
            updates.add(update);
        }
        for (ModuleUpdate update : updates) {
            update.apply();
        }
        return Optional.empty();
    }
}
