package io.ashlar.control.contents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class RestsTest {
    private static final int PIECES = 8;

    /** Protects hosts from an import that fills the disks' queues. */
    @Test
    void piecesComeOneAfterTheOtherWhileHostsWait() throws Exception {
        TransferThrottle rests = new TransferThrottle(() -> true, System::nanoTime);
        AtomicInteger underWay = new AtomicInteger();
        List<Integer> seen =
                all(() ->
                        rests.run(() -> {
                            int now = underWay.incrementAndGet();
                            Thread.yield();
                            underWay.decrementAndGet();
                            return now;
                        }));
        assertThat(seen).hasSize(PIECES).containsOnly(1);
    }

    /** Protects the speed of an import that nobody is in the way of. */
    @Test
    void piecesGoBesideEachOtherWhileNoHostWaits() throws Exception {
        TransferThrottle rests = new TransferThrottle(() -> false, System::nanoTime);
        CyclicBarrier all = new CyclicBarrier(PIECES);
        assertThat(all(() -> rests.run(() -> meet(all)))).hasSize(PIECES);
    }

    private static int meet(CyclicBarrier all) {
        try {
            return all.await(1, TimeUnit.MINUTES);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static List<Integer> all(Callable<Integer> piece) throws Exception {
        List<Integer> results = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Integer>> asked = new ArrayList<>();
            for (int i = 0; i < PIECES; i++) {
                asked.add(threads.submit(piece));
            }
            for (Future<Integer> each : asked) {
                results.add(each.get());
            }
        }
        return results;
    }
}
