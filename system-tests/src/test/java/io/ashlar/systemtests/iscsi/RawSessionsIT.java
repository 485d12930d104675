package io.ashlar.systemtests.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Promises of docs/dev/conformance.md that no initiator in Debian can exercise. */
@ExtendWith(WithCluster.class)
@Tag("interfaces")
final class RawSessionsIT {
    private static final int PAGE_BYTES = 4096;

    private final Random random = new Random(1);

    @Test
    void twoConnectionsOfASessionKeepTheOrderOfItsCommands(DevCluster cluster) throws Exception {
        int lun = cluster.volume("two-connections", "1MiB");
        cluster.own(2, "two-connections");
        var options = SessionOptions.of(cluster.portal(1), cluster.targetName());
        try (var first = new RawConnection(options, null, 1);
                var second = new RawConnection(options, first, 1)) {
            int cmdSn = first.execute(write(lun, bytes(PAGE_BYTES)), 1);
            int checked = 0;
            for (int round = 0; round < 20; round++, cmdSn += 2) {
                byte[] later = bytes(PAGE_BYTES);
                second.send(write(lun, later), cmdSn + 1, PAGE_BYTES);
                Thread.sleep(round);
                first.send(write(lun, bytes(PAGE_BYTES)), cmdSn, PAGE_BYTES);
                first.status(cmdSn);
                if (second.status(cmdSn + 1) == ScsiResult.GOOD) {
                    assertThat(read(cluster, lun, PAGE_BYTES)).isEqualTo(later);
                    checked++;
                }
            }
            assertThat(checked).isGreaterThan(10);

            first.send(write(lun, bytes(2 * PAGE_BYTES)), cmdSn++, PAGE_BYTES);
            assertThat(first.receive().opcode()).isEqualTo(Opcode.R2T);
            first.close();
            byte[] last = bytes(PAGE_BYTES);
            second.execute(write(lun, last), cmdSn);
            assertThat(read(cluster, lun, 2 * PAGE_BYTES))
                    .isEqualTo(Arrays.copyOf(last, 2 * PAGE_BYTES));
        }
    }

    /**
     * The node has verified the digest of the first half, and waits for the second. One of the
     * three nodes is the primary of each volume's chunk, where the data crosses no network.
     */
    @ParameterizedTest
    @CsvSource({
        "1, 2, false",
        "1, 1, false",
        "2, 2, false",
        "3, 3, false",
        "1, 1, true",
        "2, 2, true",
        "3, 3, true"
    })
    @Tag("needs.root")
    void dataThatIsCorruptedInANodesMemoryIsNotWritten(
            int node, int owner, boolean isEncrypted, DevCluster cluster) throws Exception {
        String name = isEncrypted ? "flipped-encrypted" : "flipped";
        int lun =
                isEncrypted
                        ? cluster.volume(name, "1MiB", "--encrypted")
                        : cluster.volume(name, "1MiB");
        cluster.own(owner, name);
        random.setSeed(Objects.hash(node, owner, isEncrypted));
        byte[] old = bytes(4 * PAGE_BYTES);
        byte[] data = bytes(old.length);
        try (var host =
                new RawConnection(
                        SessionOptions.of(cluster.portal(node), cluster.targetName()), null, 1)) {
            int cmdSn = host.execute(write(lun, old), 1);
            long rejected = rejections(cluster);
            // If flipCopies takes over 8 s, the owner refuses the write for its age, unverified.
            for (int attempt = 1; attempt == 1 || rejections(cluster) == rejected; attempt++) {
                assertThat(attempt).as("attempts until a node logs the corruption").isLessThan(6);
                host.send(write(lun, data), cmdSn, data.length / 2);
                Pdu r2t = host.receive();
                assertThat(r2t.opcode()).isEqualTo(Opcode.R2T);
                assertThat(flipCopies(cluster, node, Arrays.copyOfRange(data, 1000, 1064)))
                        .isPositive();
                host.transfer(r2t, data);

                assertThat(host.status(cmdSn++)).isEqualTo(ScsiResult.BUSY);
                assertThat(read(cluster, lun, old.length)).isEqualTo(old);
            }
            host.execute(write(lun, data), cmdSn);
        }
        assertThat(read(cluster, lun, data.length)).isEqualTo(data);
        cluster.awaitHealthy();
        cluster.assertReplicasEqual();
    }

    private static long rejections(DevCluster cluster) throws IOException {
        long count = 0;
        for (int node = 1; node <= DevCluster.NODES; node++) {
            count +=
                    Files.readAllLines(cluster.directory().resolve("node" + node + "/node.log"))
                            .stream()
                            .filter(line ->
                                    line.matches(
                                            "(?i).* (WARN|ERROR) .*(corrupt|damaged|checksum).*"))
                            .count();
        }
        return count;
    }

    /** Flips a bit of each occurrence in the memory of a node, and returns their number. */
    private static int flipCopies(DevCluster cluster, int node, byte[] wanted) throws IOException {
        Path process =
                Path.of(
                        "/proc",
                        Files.readString(cluster.directory().resolve("node" + node + "/pid"))
                                .split("\\s")[0]);
        String pattern = new String(wanted, StandardCharsets.ISO_8859_1);
        int flipped = 0;
        try (var memory =
                FileChannel.open(
                        process.resolve("mem"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            ByteBuffer part = ByteBuffer.allocate(1 << 20);
            for (String mapping : Files.readAllLines(process.resolve("maps"))) {
                String[] fields = mapping.split("[- ]", 3);
                if (!fields[2].matches("rw-p \\S+ \\S+ 0 *")) {
                    continue;
                }
                long end = Long.parseLong(fields[1], 16);
                for (long at = Long.parseLong(fields[0], 16);
                        at < end;
                        at += part.capacity() - wanted.length) {
                    part.clear().limit((int) Math.min(part.capacity(), end - at));
                    try {
                        memory.read(part, at);
                    } catch (IOException e) {
                        break; // unmapped meanwhile
                    }
                    String text =
                            new String(
                                    part.array(), 0, part.position(), StandardCharsets.ISO_8859_1);
                    for (int i = text.indexOf(pattern); i >= 0; i = text.indexOf(pattern, i + 1)) {
                        memory.write(ByteBuffer.wrap(new byte[] {(byte) (wanted[0] ^ 1)}), at + i);
                        flipped++;
                    }
                }
            }
        }
        return flipped;
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static ScsiCommand write(int lun, byte[] data) {
        return ScsiCommand.write(lun, 0, data, RawConnection.BLOCK_BYTES);
    }

    private static byte[] read(DevCluster cluster, int lun, int bytes) throws Exception {
        try (MultipathClient reader = cluster.host("reader", lun, MultipathOptions.DEFAULT, 3)) {
            return reader.read(0, bytes / RawConnection.BLOCK_BYTES);
        }
    }
}
