package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** Protects readers: a method of the main code fits on a screen or two. */
class MethodLengthTest {
    /** From the signature to the closing brace. Frozen code in {@code legacy} is exempt. */
    private static final int LINES_MAX = 80;

    @Test
    void noMethodHasMoreThanEightyLines() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<Path> sources = sources();
        List<String> tooLong = new ArrayList<>();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            var task =
                    (JavacTask)
                            compiler.getTask(
                                    null,
                                    files,
                                    null,
                                    null,
                                    null,
                                    files.getJavaFileObjectsFromPaths(sources));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            task.parse().forEach(file -> findLongMethods(file, positions, tooLong));
        }

        assertThat(sources).hasSizeGreaterThan(1000);
        assertThat(tooLong).isEmpty();
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path parent : List.of(Path.of(".."), Path.of("../integrations"))) {
            try (Stream<Path> modules = Files.list(parent)) {
                for (Path root :
                        modules.map(module -> module.resolve("src/main/java"))
                                .filter(Files::isDirectory)
                                .toList()) {
                    try (Stream<Path> all = Files.walk(root)) {
                        all.filter(file ->
                                        file.toString().endsWith(".java")
                                                && !file.toString().contains("/legacy/"))
                                .forEach(sources::add);
                    }
                }
            }
        }
        return sources;
    }

    private static void findLongMethods(
            CompilationUnitTree file, SourcePositions positions, List<String> found) {
        LineMap map = file.getLineMap();
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitMethod(MethodTree method, Void unused) {
                Tree start = method.getReturnType() == null ? method : method.getReturnType();
                long first = map.getLineNumber(positions.getStartPosition(file, start));
                long lines = map.getLineNumber(positions.getEndPosition(file, method)) - first + 1;
                if (lines > LINES_MAX) {
                    found.add(
                            "%s:%s has %s lines"
                                    .formatted(file.getSourceFile().getName(), first, lines));
                }
                return super.visitMethod(method, unused);
            }
        }.scan(file, null);
    }
}
