package io.ashlar.systemtests.openstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.guest.GuestWithFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** os-brick in the Linux guest, with open-iscsi, multipathd and the kernel's NVMe/TCP host. */
final class ComputeHost implements AutoCloseable {
    private static final String START =
            """
            modprobe nvme-tcp
            mkdir -p /etc/nvme /etc/ssl/certs
            # Python's requests cannot be imported without this file.
            cat '%1$s'/root/usr/share/ca-certificates/mozilla/ISRG* > /etc/ssl/certs/ca-certificates.crt
            echo nqn.2001-04.org.example:guest > /etc/nvme/hostnqn
            echo 2f0a1c5e-6f0b-4a43-9d55-0d8e1a6d2b11 > /etc/nvme/hostid
            sed -i '/initial_login_retry_max/d' /etc/iscsi/iscsid.conf
            echo 'node.session.initial_login_retry_max = 1' >> /etc/iscsi/iscsid.conf
            multipathd
            mkfifo /tmp/requests /tmp/responses
            cat > /tmp/serve << 'END'
            PATH='%1$s':$PATH '%1$s/python3' '%2$s/compute_host.py' /tmp/requests /tmp/responses
            while cat /tmp/requests; do echo '{"error": "Python has exited"}' > /tmp/responses; done
            END
            setsid bash /tmp/serve > /tmp/os-brick.log 2>&1 &
            """;

    private final GuestWithFiles guest;

    ComputeHost(GuestWithFiles guest, CinderService cinder, Path logs)
            throws IOException, InterruptedException {
        this.guest = guest;
        guest.boot(logs, List.of(cinder.debian13(), cinder.tests()));
        guest.run(START.formatted(cinder.debian13(), cinder.tests()));
    }

    Map<String, Object> connector() throws IOException, InterruptedException {
        JsonNode connector = call(Map.of("call", "connector"));
        return JsonMapper.shared().convertValue(connector, new TypeReference<>() {});
    }

    /** Returns the block device. */
    String connect(Attachment attachment) throws IOException, InterruptedException {
        return call("connect", attachment).path("path").asString();
    }

    /** Returns the device's new size in bytes. */
    long extend(Attachment attachment) throws IOException, InterruptedException {
        return call("extend", attachment).asLong();
    }

    void disconnect(Attachment attachment) throws IOException, InterruptedException {
        call("disconnect", attachment);
    }

    private JsonNode call(String name, Attachment attachment)
            throws IOException, InterruptedException {
        return call(Map.of("call", name, "connection", attachment.connection()));
    }

    private JsonNode call(Map<String, ?> request) throws IOException, InterruptedException {
        String script = "cat > /tmp/requests << 'END'\n%s\nEND\ncat /tmp/responses";
        String output =
                guest.run(script.formatted(JsonMapper.shared().writeValueAsString(request)));
        JsonNode response = JsonMapper.shared().readTree(output);
        assertThat(response.path("error").asString("")).isEmpty();
        return response.path("result");
    }

    /** Writes a block as {@link Attachment} does. */
    void write(String device, long offset, int pattern) throws IOException, InterruptedException {
        fio(device, "write", offset, pattern);
    }

    void assertHolds(String device, long offset, int pattern)
            throws IOException, InterruptedException {
        fio(device, "read", offset, pattern);
    }

    private void fio(String device, String mode, long offset, int pattern)
            throws IOException, InterruptedException {
        guest.run(
                """
                test -b %1$s
                fio --name=block --filename=%1$s --direct=1 --rw=%2$s --offset=%3$d --size=%4$d \\
                    --verify=pattern --verify_pattern=0x%5$02x --verify_state_save=0
                """
                        .formatted(device, mode, offset, Attachment.BLOCK_BYTES, pattern));
    }

    /** The number of SCSI disks and NVMe controllers; a volume has one for each path. */
    int paths() throws IOException, InterruptedException {
        return Integer.parseInt(
                guest.run("find /sys/class/scsi_disk /sys/class/nvme -type l | wc -l"));
    }

    String log() throws IOException, InterruptedException {
        return guest.run("cat /tmp/os-brick.log; dmesg | tail -100");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        guest.powerOff();
    }
}
