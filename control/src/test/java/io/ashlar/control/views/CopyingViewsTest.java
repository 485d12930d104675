package io.ashlar.control.views;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas.Copying;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The time remaining covers all nodes, and the replicas that a job has not assigned yet. */
class CopyingViewsTest {
    private final List<Copying> nodes =
            List.of(CopyingViews.estimate(3, 300, 250, 10), CopyingViews.estimate(1, 100, 50, 20));

    @Test
    void nodesAddUp() {
        assertThat(CopyingViews.sum(nodes, 0)).isEqualTo(new Copying(4, 400, 300, 30, 10L));
    }

    @Test
    void aJobsUnassignedReplicasCountInFull() {
        assertThat(CopyingViews.sum(nodes, 10)).isEqualTo(new Copying(10, 1000, 900, 30, 30L));
    }

    @Test
    void nothingIsPromisedWithoutProgress() {
        assertThat(CopyingViews.sum(List.of(), 10)).isNull();
        assertThat(
                        CopyingViews.sum(List.of(CopyingViews.estimate(1, 100, 100, 0)), 0)
                                .secondsLeft())
                .isNull();
    }
}
