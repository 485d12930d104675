package io.ashlar.codegen.recompile;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiling single files never leaves a class that a full build would have changed. */
class RecompileTest {
    private static final String SOURCE =
            """
            package p;
            import java.lang.annotation.*;
            import java.util.*;
            public class A {
                static final int LIMIT = 1;
                @Target(ElementType.TYPE_USE) @interface Nullable {}
                sealed interface Shape { record Dot() implements Shape {} }
                enum Colour { RED, GREEN }
                record Pair(String left, List<String> right) {}
                static class Inner {}
                private static Object hidden = new Object() {};
                static void act() {}
                public static String answer() { return "old"; }
            }
            """;

    @TempDir private Path root;
    private Path source;
    private Path libraries;
    private Path jar;

    @BeforeEach
    void build() throws IOException {
        libraries = Files.createDirectory(root.resolve("lib"));
        source = build("one");
        jar = libraries.resolve("ashlar-one-1.0.jar");
    }

    private Path build(String module) throws IOException {
        Path directory = Files.createDirectories(root.resolve(module + "/src/main/java/p"));
        Path file = Files.writeString(directory.resolve("A.java"), SOURCE);
        Path target = Files.createDirectories(root.resolve(module + "/target"));
        String classes = target.resolve("classes").toString();
        Path built = target.resolve("ashlar-" + module + "-1.0.jar");
        run("javac", "-g", "-parameters", "-proc:none", "-d", classes, file.toString());
        run("jar", "-cf", built.toString(), "-C", classes, ".");
        Files.writeString(target.resolve("compile-classpath.txt"), "");
        Files.copy(built, libraries.resolve(built.getFileName()));
        return file;
    }

    private static void run(String tool, String... arguments) {
        assertThat(
                        ToolProvider.findFirst(tool)
                                .orElseThrow()
                                .run(System.out, System.err, arguments))
                .isZero();
    }

    private static void edit(Path file, String from, String to) throws IOException {
        assertThat(file).content().contains(from);
        Files.writeString(file, Files.readString(file).replace(from, to));
    }

    private Optional<String> recompile(Path... files) throws IOException {
        return Recompile.run(Files.createTempDirectory(root, "scratch"), libraries, List.of(files));
    }

    private static Object answer(Path classPath) throws Exception {
        try (var loader = new URLClassLoader(new URL[] {classPath.toUri().toURL()}, null)) {
            return loader.loadClass("p.A").getMethod("answer").invoke(null);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "return \"new\"; }",
                "return other(); } private static String other() { return \"new\"; }",
                "return Optional.empty().map(x -> \"\").orElseGet(() -> \"new\"); }",
                "return new Own(\"new\").text(); } private record Own(String text) {}",
                "return switch (Colour.RED) { case RED -> \"new\"; case GREEN -> \"\"; }; }"
            })
    void anEditOfTheImplementationReachesTheClassesAndTheJars(String body) throws Exception {
        edit(source, "return \"old\"; }", body);

        assertThat(recompile(source)).isEmpty();

        assertThat(answer(jar)).isEqualTo("new");
        assertThat(answer(root.resolve("one/target").resolve(jar.getFileName()))).isEqualTo("new");
        assertThat(answer(root.resolve("one/target/classes"))).isEqualTo("new");
    }

    @Test
    void aClassThatIsGoneIsRemoved() throws Exception {
        edit(source, "new Object() {}", "null");

        assertThat(recompile(source)).isEmpty();

        assertThat(root.resolve("one/target/classes/p/A$1.class")).doesNotExist();
        try (JarFile archive = new JarFile(jar.toFile())) {
            assertThat(archive.getEntry("p/A$1.class")).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "LIMIT = 1 | LIMIT = 2",
                "RED, GREEN | GREEN, RED",
                "record Dot() | record Line() implements Shape {} record Dot()",
                "record Dot() | final class Own { private record Line() implements Shape {} } record Dot()",
                "String left | @Nullable String left",
                "String left | String first",
                "List<String> right | List<Long> right",
                "static class Inner | class Inner",
                "static class Inner | private static class Inner",
                "static void act() | private static void act()",
                "static void act() | static void act() throws Exception",
                "static void act() | static void act(int overload) {} static void act()",
                "public class A | class Second {} public class A",
                "public class A | /* io.ashlar.codegen.Encoded */ public class A",
                "public class A | does not compile"
            })
    void anEditThatOtherFilesCanDependOnIsLeftToMaven(String from, String to) throws Exception {
        edit(source, "\"old\"", "\"new\"");
        edit(source, from, to);

        assertThat(recompile(source)).isPresent();

        assertThat(answer(jar)).isEqualTo("old");
        assertThat(answer(root.resolve("one/target/classes"))).isEqualTo("old");
    }

    @Test
    void noModuleIsUpdatedIfAnotherNeedsMaven() throws Exception {
        Path other = build("two");
        edit(source, "\"old\"", "\"new\"");
        edit(other, "LIMIT = 1", "LIMIT = 2");

        assertThat(recompile(source, other)).contains("a declaration in two has changed");

        assertThat(answer(jar)).isEqualTo("old");
    }

    /** Maven has compiled the changed constant into this module, but not into its users. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aModuleThatMavenBuiltAloneIsLeftToMaven(boolean isPackaged) throws Exception {
        edit(source, "LIMIT = 1", "LIMIT = 2");
        Path built = root.resolve("one/target").resolve(jar.getFileName());
        String classes = root.resolve("one/target/classes").toString();
        Files.setLastModifiedTime(built, FileTime.fromMillis(0));
        run("javac", "-g", "-parameters", "-proc:none", "-d", classes, source.toString());
        if (isPackaged) {
            run("jar", "-cf", built.toString(), "-C", classes, ".");
        }

        assertThat(recompile(source)).contains("one was built without the modules that use it");
    }

    @Test
    void aResourceIsLeftToMaven() throws Exception {
        assertThat(recompile(source, root.resolve("one/src/main/resources/text"))).isPresent();
    }
}
