package io.ashlar.control.views;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas.CopyMethod;
import io.ashlar.api.Schemas.Copying;
import io.ashlar.replication.CatchUpMethod;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The time remaining covers all nodes, and the replicas that a job has not assigned yet. */
class CopyingViewsTest {
    private static final CopyMethod RECORD = CopyingViews.describe(CatchUpMethod.RECORD);
    private static final CopyMethod TWO_RECORDS = new CopyMethod("record", RECORD.reason(), 2);

    private final List<Copying> nodes =
            List.of(
                    CopyingViews.estimate(
                            3, 300, 250, 10, List.of(RECORD, CopyingViews.waiting(2))),
                    CopyingViews.estimate(1, 100, 50, 20, List.of(RECORD)));

    @Test
    void nodesAddUp() {
        assertThat(CopyingViews.sum(nodes, 0))
                .isEqualTo(
                        new Copying(
                                4,
                                400,
                                300,
                                30,
                                10L,
                                List.of(TWO_RECORDS, CopyingViews.waiting(2))));
    }

    @Test
    void aJobsUnassignedReplicasCountInFull() {
        assertThat(CopyingViews.sum(nodes, 10))
                .isEqualTo(
                        new Copying(
                                10,
                                1000,
                                900,
                                30,
                                30L,
                                List.of(TWO_RECORDS, CopyingViews.waiting(8))));
    }

    @Test
    void anOlderNodeReportsNoMethods() {
        assertThat(CopyingViews.sum(List.of(new Copying(1, 100, 50, 10, 5L, null)), 0))
                .isEqualTo(new Copying(1, 100, 50, 10, 5L, List.of()));
    }

    @Test
    void everyMethodHasAMetric() {
        assertThat(CatchUpMethod.values())
                .extracting(method -> CopyingViews.describe(method).method())
                .isSubsetOf(CopyingViews.METHODS);
    }

    @Test
    void nothingIsPromisedWithoutProgress() {
        assertThat(CopyingViews.sum(List.of(), 10)).isNull();
        assertThat(
                        CopyingViews.sum(
                                        List.of(CopyingViews.estimate(1, 100, 100, 0, List.of())),
                                        0)
                                .secondsLeft())
                .isNull();
    }
}
