package io.ashlar.codegen.recompile;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Some edited sources of one Maven module, and the class files that replace theirs. */
final class ModuleUpdate {
    static final String SOURCES = "src/main/java";

    /** A source that mentions one of these is input to an annotation processor, or part of one. */
    private static final List<String> PROCESSED = List.of("io.ashlar.codegen", "RecordBuilder");

    /** Those of the compiler plugin in the root pom. */
    private static final List<String> OPTIONS =
            List.of(
                    "-g",
                    "-parameters",
                    "-encoding",
                    "UTF-8",
                    "-Werror",
                    "-Xlint:all,-processing,-serial,-this-escape,-classfile",
                    "-XDaddTypeAnnotationsToSymbol=true",
                    "-proc:none",
                    "-implicit:none");

    private final Path module;
    private final List<Path> sources;
    private final Path classes;
    private final Path output;
    private final Path libraries;

    /**
     * @param output an empty directory for the new class files
     * @param libraries the directory to which the last complete build copied the modules' JARs
     */
    ModuleUpdate(Path module, List<Path> sources, Path output, Path libraries) {
        this.module = module;
        this.sources = List.copyOf(sources);
        this.classes = module.resolve("target/classes");
        this.output = output;
        this.libraries = libraries;
    }

    /**
     * Compiles the sources, and changes nothing in the module.
     *
     * @return why the result cannot replace the module's classes, if so
     */
    Optional<String> compile() throws IOException {
        Path classPath = module.resolve("target/compile-classpath.txt");
        if (!Files.exists(classPath) || jar().isEmpty()) {
            return Optional.of(module.getFileName() + " is not built");
        }
        if (isPartlyRebuilt(jar().orElseThrow())) {
            return Optional.of(module.getFileName() + " was built without the modules that use it");
        }
        List<String> arguments = new ArrayList<>(OPTIONS);
        arguments.addAll(List.of("-d", output.toString(), "-classpath"));
        arguments.add(
                (classes + File.pathSeparator + Files.readString(classPath)).replaceAll(":$", ""));
        for (Path source : sources) {
            if (PROCESSED.stream().anyMatch(Files.readString(source)::contains)) {
                return Optional.of("code is generated from " + source.getFileName());
            }
            arguments.add(source.toString());
        }
        // Maven reports the errors: they may come only from another module's outdated classes.
        OutputStream ignored = OutputStream.nullOutputStream();
        String[] words = arguments.toArray(String[]::new);
        if (ToolProvider.getSystemJavaCompiler().run(null, ignored, ignored, words) != 0) {
            return Optional.of("the changed files do not compile by themselves");
        }
        return Abi.of(oldClassFiles()).equals(Abi.of(newClassFiles()))
                ? Optional.empty()
                : Optional.of("a declaration in " + module.getFileName() + " has changed");
    }

    /** Whether the classes may differ from those against which other modules were compiled. */
    private boolean isPartlyRebuilt(Path jar) throws IOException {
        Path copy = libraries.resolve(jar.getFileName());
        FileTime packaged = Files.getLastModifiedTime(jar);
        BiPredicate<Path, BasicFileAttributes> isNewer =
                (_, file) ->
                        file.isRegularFile() && file.lastModifiedTime().compareTo(packaged) > 0;
        try (Stream<Path> newer = Files.find(classes, Integer.MAX_VALUE, isNewer)) {
            return newer.findAny().isPresent()
                    || (Files.exists(copy) && Files.mismatch(jar, copy) >= 0);
        }
    }

    /** Replaces the class files: in the module's directory, in its JAR, and in the copy of that. */
    void apply() throws IOException {
        Path jar = jar().orElseThrow();
        try (FileSystem archive = FileSystems.newFileSystem(jar)) {
            for (Path old : oldClassFiles()) {
                Files.deleteIfExists(archive.getPath(classes.relativize(old).toString()));
                Files.delete(old);
            }
            for (Path compiled : newClassFiles()) {
                String name = output.relativize(compiled).toString();
                Files.copy(compiled, archive.getPath(name), StandardCopyOption.REPLACE_EXISTING);
                Files.copy(compiled, classes.resolve(name), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        Path copy = libraries.resolve(jar.getFileName());
        if (Files.exists(copy)) { // gets a new inode, so running nodes keep the old file
            Files.copy(jar, copy, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private Optional<Path> jar() throws IOException {
        try (Stream<Path> files = Files.list(module.resolve("target"))) {
            return files.filter(file -> file.getFileName().toString().matches("ashlar-.*\\d[.]jar"))
                    .findFirst();
        }
    }

    private List<Path> oldClassFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path source : sources) {
            Path relative = module.resolve(SOURCES).relativize(source);
            Path directory = classes.resolve(relative).resolveSibling("");
            String name = relative.getFileName().toString().replaceFirst("[.]java$", "");
            if (Files.isDirectory(directory)) {
                try (DirectoryStream<Path> found =
                        Files.newDirectoryStream(directory, name + "{,$*}.class")) {
                    found.forEach(files::add);
                }
            }
        }
        return files;
    }

    private List<Path> newClassFiles() throws IOException {
        try (Stream<Path> files = Files.walk(output)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
