package io.ashlar.nvme;

import static io.ashlar.nvme.ConnectedHost.NONE;
import static io.ashlar.nvme.ConnectedHost.le;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.nvme.HostQueue.Completion;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.VolumeSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Identify, log pages and features that revision 2.0 requires, as PDUs. */
class MandatoryFieldsTest {
    private static final int INVALID_OPCODE = 0x001;
    private static final int INVALID_FIELD = 0x002;
    private static final int INVALID_LOG_PAGE = 0x109;

    private final MemoryVolumes volumes = new MemoryVolumes();
    private final int nsid = (int) volumes.add(1 << 20, 512).value();
    private final MemoryTarget target = new MemoryTarget(volumes);
    private ConnectedHost host;
    private HostQueue admin;

    @BeforeEach
    void start() throws IOException {
        host = target.connect(1);
        admin = host.admin;
    }

    @AfterEach
    void stop() throws IOException {
        target.close();
    }

    private Completion get(int feature, int selection) throws IOException {
        ByteBuffer entry = HostQueue.entry(0x0A, nsid).putInt(40, feature).putInt(44, selection);
        return admin.command(entry, NONE, 16);
    }

    private int set(int feature, int value) throws IOException {
        ByteBuffer entry = HostQueue.entry(0x09, nsid).putInt(40, feature).putInt(44, value);
        return admin.command(entry, NONE, 0).code();
    }

    /** The indexes of 256 entries of a log page that say "supported". */
    private List<Integer> supported(int page, int offset) throws IOException {
        ByteBuffer log = le(admin.log(page, offset + 1024).data());
        return IntStream.range(0, 256)
                .filter(i -> (log.getInt(offset + 4 * i) & 1) == 1)
                .boxed()
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "CMIC,76,1,0x0B", "MDTS,77,1,8", "VER,80,4,0x20000", "OAES,92,4,0x900",
        "CTRATT,96,4,0x41", "CNTRLTYPE,111,1,1", "ACL,258,1,3", "AERL,259,1,3",
        "FRMW,260,1,3", "LPA,261,1,0x26", "KAS,320,2,10", "ANATT,342,1,10",
        "SQES,512,1,0x66", "CQES,513,1,0x44", "MAXCMD,514,2,128", "ONCS,520,2,0x1AD",
        "VWC,525,1,5", "SGLS,536,4,0x300001", "IOCCSZ,1792,4,516", "IORCSZ,1796,4,1",
        "ICDOFF,1800,2,0", "MSDBD,1803,1,1", "OFCS,1804,2,1"
    })
    void identifyControllerHasTheField(String name, int at, int bytes, long value)
            throws IOException {
        long mask = (1L << (8 * bytes)) - 1;
        assertThat(le(admin.identify(1, 0).data()).getLong(at) & mask).as(name).isEqualTo(value);
    }

    /** A host that waits for CQT must not see a command issued afterwards. */
    @Test
    void theCommandQuiesceTimeExceedsTheAgeBound() throws IOException {
        int millis = le(admin.identify(1, 0).data()).getShort(386) & 0xFFFF;
        assertThat(Duration.ofMillis(millis))
                .isGreaterThanOrEqualTo(VolumeSettings.defaults().ageMax().plusSeconds(2));
    }

    @Test
    void preferredSizesAreThePhysicalBlock() throws IOException {
        ByteBuffer namespace = le(admin.identify(0, nsid).data());
        for (int at = 64; at <= 72; at += 2) {
            assertThat(namespace.getShort(at)).as("offset %d", at).isEqualTo((short) 7);
        }
    }

    @Test
    void anInactiveNamespaceIsDescribedByZeros() throws IOException {
        for (int structure : new int[] {0x00, 0x05, 0x08}) {
            assertThat(admin.identify(structure, nsid + 1).data()).hasSize(4096).containsOnly(0);
            assertThat(admin.identify(structure, 0).code()).isEqualTo(0x00B);
        }
        ByteBuffer zoned = HostQueue.entry(0x06, nsid).putInt(40, 0x05).putInt(44, 2 << 24);
        assertThat(admin.command(zoned, NONE, 4096).code()).isEqualTo(INVALID_FIELD);
    }

    @Test
    void exactlyTheListedLogPagesCanBeRead() throws IOException {
        List<Integer> pages = supported(0x00, 0);
        assertThat(pages).containsExactly(0, 1, 2, 3, 4, 5, 0x0C, 0x12, 0x13, 0x80);
        for (int page = 0; page < 256; page++) {
            assertThat(admin.log(page, 64).code())
                    .as("page %x", page)
                    .isEqualTo(pages.contains(page) ? 0 : INVALID_LOG_PAGE);
        }
    }

    @Test
    void exactlyTheListedCommandsAreKnown() throws IOException {
        List<Integer> adminCommands = supported(0x05, 0);
        List<Integer> ioCommands = supported(0x05, 1024);
        assertThat(adminCommands).containsExactly(2, 6, 8, 9, 0x0A, 0x0C, 0x18);
        for (int opcode = 0; opcode < 256; opcode++) {
            if (opcode != 0x7F && opcode != 0x0C) { // Fabrics; an event request would wait
                assertThat(isKnown(admin, opcode)).isEqualTo(adminCommands.contains(opcode));
            }
            if (opcode != 0x7F) {
                assertThat(isKnown(host.io, opcode)).isEqualTo(ioCommands.contains(opcode));
            }
        }
    }

    private static boolean isKnown(HostQueue queue, int opcode) throws IOException {
        return queue.command(HostQueue.entry(opcode, 0), NONE, 0).code() != INVALID_OPCODE;
    }

    @Test
    void exactlyTheListedFeaturesCanBeRead() throws IOException {
        List<Integer> features = supported(0x12, 0);
        assertThat(features).containsExactly(1, 2, 4, 5, 6, 7, 0x0A, 0x0B, 0x0F, 0x81, 0x82, 0x83);
        for (int feature = 0; feature < 256; feature++) {
            assertThat(get(feature, 1).code())
                    .as("feature %x", feature)
                    .isEqualTo(features.contains(feature) ? 0 : INVALID_FIELD);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0x01,3,0,3", "0x02,0,0,0", "0x02,1,0x002,0", "0x04,350,0,350", "0x04,0x1015E,0x002,343",
        "0x05,0,0,0", "0x05,1,0x10E,0", "0x05,0x10000,0x002,0", "0x06,1,0,1", "0x06,0,0x10E,1",
        "0x07,0xFFFF,0x002,0x30003", "0x07,0,0x00C,0x30003", "0x0A,1,0,1", "0x0F,60001,0,61000"
    })
    void aFeatureIsSetOrRefused(int feature, int value, int status, long after) throws IOException {
        assertThat(set(feature, value)).isEqualTo(status);
        assertThat(get(feature, 0).result()).isEqualTo(after);
    }

    @Test
    void theHostIdentifierIsThatOfConnect() throws IOException {
        assertThat(set(0x81, 1)).isEqualTo(0x00C);
        assertThat(get(0x81, 1).data()).hasSize(16).containsOnly(1);
    }

    @Test
    void aTemperatureThresholdWarnsUntilAReset() throws IOException {
        set(0x0B, 1 << 1);
        assertThat(set(0x04, 1 << 20 | 300)).isZero();
        assertThat(admin.command(HostQueue.entry(0x0C, 0), NONE, 0).result()).isEqualTo(0x02_01_01);
        assertThat(admin.log(0x02, 512).data()[0]).isEqualTo((byte) 2);
        admin.configure(0);
        admin.configure(0x0046_0001);
        assertThat(admin.log(0x02, 512).data()[0]).isZero();
    }

    @Test
    void aRefusedReadDoesNotClearALogPage() throws IOException {
        set(0x0B, 1 << 8);
        var added = volumes.add(1 << 20, 512);
        volumes.tell(new AssociationEvent.CapacityChanged(added));
        admin.command(HostQueue.entry(0x0C, 0), NONE, 0);
        ByteBuffer read = HostQueue.entry(0x02, -1).putInt(40, 0x04 | 1023 << 16);
        assertThat(admin.command(read, NONE, 512).code()).isEqualTo(0x00F);
        assertThat(admin.command(read.putInt(56, 1 << 23), NONE, 4096).code())
                .as("an index as the offset")
                .isEqualTo(INVALID_FIELD);
        assertThat(le(admin.log(0x04, 4096).data()).getInt(0)).isEqualTo((int) added.value());
    }

    @Test
    void flushReachesTheVolume() throws IOException {
        assertThat(host.io.command(HostQueue.entry(0x00, nsid), NONE, 0).code()).isZero();
        assertThat(volumes.requests).singleElement().isInstanceOf(IoRequest.Flush.class);
        assertThat(host.io.command(HostQueue.entry(0x00, -1), NONE, 0).code()).isEqualTo(0x00B);
    }
}
