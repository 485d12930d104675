package io.ashlar.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.model.Outcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis completes futures while it holds locks, so callbacks must not run on its threads. */
@Tag("cluster")
class RatisThreadsIT {
    @TempDir Path root;

    @Test
    void barriersThatWaitForAnEntryAreAnsweredOffRatisThreads() {
        try (LocalCluster cluster = LocalCluster.ofThree(root, 1000, 100)) {
            int leader = cluster.leader();
            cluster.preparePool(leader);
            for (int round = 0; round < 50; round++) {
                CompletableFuture<Outcome> write =
                        cluster.submit(leader, LocalCluster.volume("v" + round));
                List<CompletableFuture<List<String>>> stacks = new ArrayList<>();
                for (int node = 1; node <= 3; node++) {
                    CompletableFuture<List<String>> stack = new CompletableFuture<>();
                    cluster.client(node).readBarrier(Runnable::run, _ -> stack.complete(callers()));
                    stacks.add(stack);
                }
                for (CompletableFuture<List<String>> stack : stacks) {
                    assertThat(stack.orTimeout(30, TimeUnit.SECONDS).join())
                            .noneMatch(caller -> caller.startsWith("org.apache.ratis"));
                }
                assertThat(write.orTimeout(30, TimeUnit.SECONDS).join())
                        .isInstanceOf(Outcome.Applied.class);
            }
        }
    }

    private static List<String> callers() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName).toList());
    }
}
