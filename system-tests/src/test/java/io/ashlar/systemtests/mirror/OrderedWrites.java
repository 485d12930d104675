package io.ashlar.systemtests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.multipath.MultipathClient;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Numbered writes that alternate between two volumes, each sent after the previous one was
 * acknowledged.
 */
final class OrderedWrites {
    private static final int SLOTS = 512;
    private static final int BLOCK = 4096;

    private volatile long acknowledged;
    private volatile Exception failure;
    private Thread thread;

    /** Odd slots are in the second volume. */
    private static int slot(long number) {
        return (int) (number * 37 % SLOTS);
    }

    private static long lba(int slot) {
        return slot / 2L * BLOCK / 512;
    }

    /** Writes until it is stopped, or a write fails. That write is the first of the next start. */
    void start(MirrorSite site) throws Exception {
        List<MultipathClient> hosts = List.of(site.host("db"), site.host("logs"));
        long before = acknowledged;
        failure = null;
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            try (var _ = hosts.get(0);
                                    var _ = hosts.get(1)) {
                                for (long number = before + 1; ; number++) {
                                    hosts.get(slot(number) % 2)
                                            .write(
                                                    lba(slot(number)),
                                                    ByteBuffer.allocate(BLOCK)
                                                            .putLong(number)
                                                            .array());
                                    acknowledged = number;
                                    Thread.sleep(5);
                                }
                            } catch (Exception e) {
                                failure = e;
                            }
                        });
        awaitMore();
    }

    void awaitMore() throws Exception {
        long before = acknowledged;
        Waiting.until(
                "the host writes",
                MirrorSite.TIMEOUT,
                () -> failure != null || acknowledged > before + 20);
        assertThat(failure).isNull();
    }

    /** Returns the number of the last acknowledged write. */
    long stop() throws InterruptedException {
        if (thread != null) {
            thread.interrupt();
            thread.join();
        }
        return acknowledged;
    }

    long acknowledged() {
        return acknowledged;
    }

    /** Asserts that the volumes hold exactly the first N writes, and returns N. */
    static long prefixAt(MirrorSite site) throws Exception {
        long[] found = new long[SLOTS];
        try (MultipathClient db = site.host("db");
                MultipathClient logs = site.host("logs")) {
            for (int slot = 0; slot < SLOTS; slot++) {
                found[slot] =
                        ByteBuffer.wrap((slot % 2 == 0 ? db : logs).read(lba(slot), 1)).getLong();
            }
        }
        long last = Arrays.stream(found).max().orElseThrow();
        long[] expected = new long[SLOTS];
        for (long number = Math.max(1, last - SLOTS); number <= last; number++) {
            expected[slot(number)] = number;
        }
        assertThat(found).isEqualTo(expected);
        return last;
    }
}
