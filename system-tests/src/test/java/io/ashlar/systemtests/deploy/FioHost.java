package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.deploy.Servers.Server;

/** A virtual machine with one multipath device, and fio's verified writes to it. */
record FioHost(Servers servers, Server machine) {
    /** Rounds of verified writes, each with other data, until /run/stop exists. */
    private static final String LOAD =
            """
            cat > /run/load << 'END'
            round=0
            until [ -e /run/stop ]; do
                round=$((round + 1))
                fio --name=verify --filename=$(echo /dev/disk/by-id/dm-uuid-mpath-*) --size=1m --direct=1 --ioengine=libaio \\
                    --rw=randwrite --bs=4k --iodepth=4 --verify=crc32c --verify_fatal=1 --randseed=$round || exit 1
                echo >> /run/rounds
            done
            END
            touch /run/rounds && systemd-run --unit=load --remain-after-exit sh /run/load
            """;

    String ssh(String script) throws Exception {
        return servers.ssh(machine, script).orThrow().output();
    }

    void awaitReadyPaths(int count) throws Exception {
        Waiting.until(
                count + " paths are ready",
                InstalledCluster.TIMEOUT,
                () ->
                        ssh("multipath -ll")
                                        .lines()
                                        .filter(line -> line.contains("active ready running"))
                                        .count()
                                == count,
                () -> ssh("multipath -ll; lsblk; journalctl -n 50"));
    }

    void startLoad() throws Exception {
        ssh(LOAD);
    }

    /** Waits for a whole round that has begun after this call. */
    void awaitRounds() throws Exception {
        int wanted = Integer.parseInt(ssh("wc -l < /run/rounds").strip()) + 2;
        Waiting.until(
                "the load goes on",
                InstalledCluster.TIMEOUT,
                () -> Integer.parseInt(ssh("wc -l < /run/rounds").strip()) >= wanted,
                () -> ssh("journalctl -u load -n 50; multipath -ll"));
    }

    void stopLoadAndVerify() throws Exception {
        ssh(
                "touch /run/stop; while [ $(systemctl show -P SubState load) = running ]; do sleep 1; done");
        assertThat(ssh("systemctl show -P Result load")).isEqualTo("success\n");
        assertThat(ssh("dmesg")).doesNotContainPattern("I/O error.* dm-");
    }
}
