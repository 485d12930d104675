package io.ashlar.control.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.api.Schemas;
import java.util.List;
import org.junit.jupiter.api.Test;

/** More replicas are refused unless they fit. */
final class PoolOperationsTest {
    @Test
    void newReplicasMustFitIntoTheFreeSpace() {
        var pool = new Schemas.PoolCapacity("p", 2, 8L << 30, 0, 0, 3L << 30, null, null);
        var capacity =
                new Schemas.Capacity(
                        0, 0, 0, 0, List.of(pool), List.of(), null, List.of(), null, null);
        assertThatCode(() -> PoolOperations.checkSpace(capacity, "p", 3))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> PoolOperations.checkSpace(capacity, "p", 4))
                .hasMessageContainingAll("need 8", "6");
    }
}
