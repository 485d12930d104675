package io.ashlar.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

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
    void anOperatorsCollectorReplacesTheDefault() {
        assertThat(collectors("14g", "-XX:-UseParallelGC", "-XX:+UseG1GC"))
                .containsExactly("-XX:+UseG1GC");
    }
}
