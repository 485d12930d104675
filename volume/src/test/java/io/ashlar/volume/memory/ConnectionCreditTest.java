package io.ashlar.volume.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.Shard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Connections that compete for a node's memory: it stays bounded, and none starves. */
final class ConnectionCreditTest {
    private static final int MIB = 1 << 20;
    private static final int BUDGET = 64 * MIB;

    private final MemoryBudget budget = new MemoryBudget(BUDGET);
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final Shard shard =
            new Shard() {
                @Override
                public void execute(Runnable task) {
                    tasks.add(task);
                }

                @Override
                public boolean isCurrent() {
                    return true;
                }

                @Override
                public Cancellable schedule(long delayNanos, Runnable task) {
                    throw new AssertionError("waiting needs no timer");
                }
            };

    private static final class Read implements ConnectionCredit.Holder {
        int bytes;
        boolean isOver;

        @Override
        public boolean isOver() {
            return isOver;
        }

        @Override
        public void credited(int more) {
            bytes += more;
        }
    }

    /** A host whose responses stay unsent until it takes them. */
    private final class Host implements HostOutput {
        final MemoryBudget.Share share = budget.share();
        final ConnectionCredit credit = new ConnectionCredit(16 * MIB, share, this, shard);
        final List<Read> all = new ArrayList<>();
        final ArrayDeque<Read> running = new ArrayDeque<>();
        final boolean isSlow;
        long unsent;
        int completed;

        Host(boolean isSlow, int reads, int bytes) {
            this.isSlow = isSlow;
            for (int i = 0; i < reads; i++) {
                Read read = new Read();
                all.add(read);
                credit.take(read, bytes, () -> running.add(read));
            }
        }

        /** Completes the reads that are running. */
        void complete() {
            for (int i = running.size(); i > 0; i--) {
                Read read = running.remove();
                read.isOver = true;
                share.take(read.bytes);
                unsent += read.bytes;
                credit.release(read.bytes);
                completed++;
            }
            runTasks();
        }

        void takeResponses() {
            share.release(unsent);
            unsent = 0;
            credit.admit();
            runTasks();
        }

        void step() {
            complete();
            takeResponses();
            assertThat(budget.used()).isLessThanOrEqualTo(BUDGET + 8 * MIB);
        }

        void disconnect() {
            List<Read> open = all.stream().filter(read -> !read.isOver).toList();
            open.forEach(read -> read.isOver = true);
            open.forEach(read -> credit.release(read.bytes));
            takeResponses();
        }

        @Override
        public boolean isWritable() {
            return unsent <= 8 * MIB;
        }

        @Override
        public boolean isDrained() {
            return unsent == 0;
        }

        @Override
        public boolean isSlow() {
            return isSlow;
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private List<Host> hosts(int count, boolean isSlow, int reads, int bytes) {
        return Stream.generate(() -> new Host(isSlow, reads, bytes)).limit(count).toList();
    }

    @Test
    void slowReadersLeaveHalfOfTheBudgetToOthers() {
        List<Host> slow = hosts(500, true, 32, MIB);
        slow.forEach(Host::step);
        slow.forEach(Host::complete);
        assertThat(budget.used()).isLessThanOrEqualTo(BUDGET / 2 + MIB);
        assertThat(new Host(false, 32, MIB).running).hasSizeGreaterThanOrEqualTo(4);
    }

    @Test
    void moreConnectionsThanTheBudgetHoldsTakeTurns() {
        List<Host> all = new ArrayList<>(hosts(100, true, 1000, MIB));
        all.addAll(hosts(100, false, 1000, 8 * MIB));
        all.addAll(hosts(100, false, 1000, 32 << 10));
        for (int round = 0; round < 40; round++) {
            all.reversed().forEach(Host::step);
        }
        assertThat(all).extracting(host -> host.completed).doesNotContain(0);
        all.forEach(Host::disconnect);
        assertThat(budget.used()).isZero();
        assertThat(new Host(true, 1, MIB).running).hasSize(1);
    }

    @Test
    void aSmallCommandRunsWhileLargeOnesFillTheBudget() {
        hosts(100, false, 32, MIB).forEach(Host::complete);
        assertThat(new Host(false, 1, MIB).running).isEmpty();
        assertThat(new Host(false, 1, 4096).running).hasSize(1);
    }

    @Test
    void aConnectionThatClosesWhileItWaitsBlocksNoOther() {
        MemoryBudget.Share others = budget.share();
        others.take(BUDGET + 1);
        Host first = new Host(false, 1, MIB);
        Host second = new Host(false, 1, MIB);
        first.disconnect();
        assertThat(second.running).isEmpty();
        others.release(BUDGET);
        runTasks();
        assertThat(second.running).hasSize(1);
    }
}
