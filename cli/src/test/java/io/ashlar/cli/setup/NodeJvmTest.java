package io.ashlar.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every node gets exactly one garbage collector, and real servers a concurrent one. */
final class NodeJvmTest {
    private static List<String> collectors(String heap, String... options) {
        return NodeJvm.node(Path.of("node.yaml"), heap, List.of(options)).stream()
                .filter(option -> option.matches("-XX:\\+Use.*GC"))
                .toList();
    }

    @Test
    void theCollectorDependsOnTheHeap() {
        assertThat(collectors("768m")).containsExactly("-XX:+UseParallelGC");
        assertThat(collectors("14G")).containsExactly("-XX:+UseZGC");
        assertThat(collectors(HeapSize.of(0, 4L << 30).option())).containsExactly("-XX:+UseZGC");
    }

    @Test
    void thePackagesCacheIsUsedWhereTheJvmAcceptsIt(@TempDir Path directory) throws IOException {
        Path cache = directory.resolve("node.aot");
        assertThat(NodeJvm.cacheOptions(cache, "4g", List.of())).isEmpty();

        Files.createFile(cache);
        assertThat(NodeJvm.cacheOptions(cache, "4g", List.of())).contains("-XX:AOTCache=" + cache);
        assertThat(NodeJvm.cacheOptions(cache, "768m", List.of())).isEmpty();
        assertThat(NodeJvm.cacheOptions(cache, "4g", List.of("-Xshare:off"))).isEmpty();
    }

    @Test
    void anOperatorsCollectorReplacesTheDefault() {
        assertThat(collectors("14g", "-XX:-UseParallelGC", "-XX:+UseG1GC"))
                .containsExactly("-XX:+UseG1GC");
    }
}
