package io.ashlar.systemtests.guest;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One fio process in a {@link Guest} that writes and verifies without a break, so it sees every
 * pause.
 */
public final class SteadyLoad {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int WRITES = 100;

    private static final String START =
            """
            rm -f /tmp/steady.%1$s*
            setsid fio --name=%1$s --filename=/dev/%1$s --offset=%2$dm --size=8m --direct=1 \\
                --ioengine=libaio --rw=randwrite --bs=4k --iodepth=4 --rate_iops=100 --verify=crc32c \\
                --verify_backlog=64 --verify_fatal=1 --verify_state_save=0 --time_based --runtime=1h --thread \\
                --output=/tmp/steady.%1$s --output-format=json > /tmp/steady.%1$s.log 2>&1 &
            echo $! > /tmp/steady.%1$s.pid
            """;

    private static final String FINISH =
            """
            pid=$(cat /tmp/steady.%1$s.pid)
            kill -TERM $pid || { cat /tmp/steady.%1$s*; exit 1; }
            while [ -e /proc/$pid/exe ]; do sleep 0.2; done
            sed -n '/^{/,$p' /tmp/steady.%1$s
            """;

    private final Guest guest;
    private final String disk;

    /** Starts on 8 MiB of a block device, and returns when it is writing. */
    public SteadyLoad(Guest guest, String device, int offsetMib) throws Exception {
        this.guest = guest;
        this.disk = run("basename $(readlink -f " + device + ")").strip();
        run(START.formatted(disk, offsetMib));
        awaitWrites();
    }

    /** Waits for more writes to complete. */
    public void awaitWrites() throws Exception {
        long before = writes();
        Waiting.until(
                "writes to " + disk,
                TIMEOUT,
                () -> writes() > before + WRITES,
                () -> run("cat /tmp/steady." + disk + "*; dmesg | tail -40"));
    }

    /** Linux 6.1 counts the commands of an NVMe multipath device only on its paths. */
    private long writes() throws IOException, InterruptedException {
        String devices = disk.startsWith("nvme") ? "nvme*c*n*" : disk;
        return Long.parseLong(
                run("awk '{sum += $5} END {print sum}' /sys/block/" + devices + "/stat").strip());
    }

    /** Stops the load, which must have had no error. Returns its longest command, in seconds. */
    public double finish() throws IOException, InterruptedException {
        JsonNode job =
                JsonMapper.builder()
                        .build()
                        .readTree(run(FINISH.formatted(disk)))
                        .requiredAt("/jobs/0");
        assertThat(job.required("error").asInt()).as("errno of fio on " + disk).isZero();
        return Math.max(
                        job.requiredAt("/read/lat_ns/max").asLong(),
                        job.requiredAt("/write/lat_ns/max").asLong())
                / 1e9;
    }

    private String run(String script) throws IOException, InterruptedException {
        return guest.run(TIMEOUT, script).orThrow().output();
    }
}
