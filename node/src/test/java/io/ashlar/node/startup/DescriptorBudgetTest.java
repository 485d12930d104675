package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.node.exit.OperatorException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whatever the limit on open files is, clients cannot use it up. */
final class DescriptorBudgetTest {
    private static final int OPEN = 100;

    /** Protects nodes with an ample limit from losing any connection. */
    @Test
    void anAmpleLimitRestrictsNothing() {
        assertThat(DescriptorBudget.divide(65_536, OPEN, 64, 24, true))
                .isEqualTo(new DescriptorBudget(1024, 1024, 4096, 256));
        assertThat(DescriptorBudget.divide(Long.MAX_VALUE, OPEN, 2, 1, false))
                .isEqualTo(new DescriptorBudget(1024, 1024, 0, 256));
    }

    /** Protects the descriptors of Raft, peers and compactions when all else is at its limit. */
    @ParameterizedTest
    @CsvSource({"1024,1,false", "1024,1,true", "1024,3,true", "4096,1,true", "4096,12,true"})
    void aTightLimitLeavesAReserve(int limit, int devices, boolean hasNvme) {
        DescriptorBudget budget = DescriptorBudget.divide(limit, OPEN, 8, devices, hasNvme);
        int used =
                OPEN
                        + devices * budget.indexFiles()
                        + budget.iscsiConnections()
                        + budget.nvmeConnections()
                        + budget.apiConnections();
        assertThat(limit - used).isGreaterThan(256 + 48 * devices);
        assertThat(budget.iscsiConnections()).isGreaterThanOrEqualTo(64);
        assertThat(budget.indexFiles()).isGreaterThanOrEqualTo(64);
    }

    /** Protects operators from a node that starts and fails later. */
    @Test
    void aLimitThatIsTooLowIsRefusedWithTheRemedy() {
        assertThatThrownBy(() -> DescriptorBudget.divide(1024, OPEN, 8, 12, false))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("the limit on open files is 1024")
                .hasMessageContaining("ulimit -n 65536");
    }
}
