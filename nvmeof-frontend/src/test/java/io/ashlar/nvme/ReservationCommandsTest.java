package io.ashlar.nvme;

import static io.ashlar.nvme.ConnectedHost.NONE;
import static io.ashlar.nvme.ConnectedHost.blocks;
import static io.ashlar.nvme.ConnectedHost.filled;
import static io.ashlar.nvme.ConnectedHost.le;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationType;
import io.ashlar.nvme.HostQueue.Completion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reservations as PDUs, on the real table. The owner's part is in {@code NvmeRegistrantTest}. */
class ReservationCommandsTest {
    private static final int REGISTER = 0;
    private static final int UNREGISTER = 1;
    private static final int REPLACE = 2;
    private static final int IGNORE_KEY = 8;
    private static final int ACQUIRE = 0;
    private static final int PREEMPT = 1;
    private static final int PREEMPT_AND_ABORT = 2;
    private static final int RELEASE = 0;
    private static final int CLEAR = 1;
    private static final int INVALID_FIELD = 0x002;
    private static final int CONFLICT = 0x083;

    private final MemoryVolumes volumes = new MemoryVolumes();
    private final VolumeId volume = volumes.add(1 << 20, 512);
    private final int nsid = (int) volume.value();
    private final MemoryTarget target = new MemoryTarget(volumes);
    private ConnectedHost a;
    private ConnectedHost b;

    @BeforeEach
    void start() throws IOException {
        a = target.connect(0x0A);
        b = target.connect(0x0B);
    }

    @AfterEach
    void stop() throws IOException {
        target.close();
    }

    private int change(ConnectedHost host, int opcode, int dword10, long... keys)
            throws IOException {
        ByteBuffer data = le(new byte[8 * keys.length]);
        Arrays.stream(keys).forEach(data::putLong);
        ByteBuffer entry = HostQueue.entry(opcode, nsid).putInt(40, dword10);
        return host.io.command(entry, data.array(), 0).code();
    }

    private int register(ConnectedHost host, int action, long key, long next) throws IOException {
        return change(host, 0x0D, action, key, next);
    }

    private int acquire(ConnectedHost host, int action, int type, long key, long victim)
            throws IOException {
        return change(host, 0x11, action | type << 8, key, victim);
    }

    private int release(ConnectedHost host, int action, int type, long key) throws IOException {
        return change(host, 0x15, action | type << 8, key);
    }

    private Completion report(ConnectedHost host, int bytes, int extended) throws IOException {
        ByteBuffer entry = HostQueue.entry(0x0E, nsid).putInt(40, bytes / 4 - 1);
        return host.io.command(entry.putInt(44, extended), NONE, bytes);
    }

    private int write(ConnectedHost host) throws IOException {
        return host.io.write(nsid, 0, 1, filled(512, 1)).code();
    }

    private int read(ConnectedHost host) throws IOException {
        return host.io.read(nsid, 0, 1, 512).code();
    }

    private Completion feature(ConnectedHost host, int opcode, int id, int namespace, int value)
            throws IOException {
        ByteBuffer entry = HostQueue.entry(opcode, namespace).putInt(40, id).putInt(44, value);
        return host.admin.command(entry, NONE, 0);
    }

    private void registerBoth() throws IOException {
        assertThat(register(a, REGISTER, 0, 1)).isZero();
        assertThat(register(b, REGISTER, 0, 2)).isZero();
    }

    /** Count, type, pages available and namespace of the next notification. */
    private static List<Integer> notification(ConnectedHost host) throws IOException {
        ByteBuffer page = le(host.admin.log(0x80, 64).data());
        return List.of(
                (int) page.getLong(0), (int) page.get(8), (int) page.get(9), page.getInt(12));
    }

    private static long event(ConnectedHost host) throws IOException {
        return host.admin.command(HostQueue.entry(0x0C, 0), NONE, 0).result();
    }

    @Test
    void identifyAndFeaturesStateTheCapabilities() throws IOException {
        assertThat(le(a.admin.identify(1, 0).data()).getShort(520) & 0x20).isEqualTo(0x20);
        assertThat(a.admin.identify(0, nsid).data()[31]).isEqualTo((byte) 0xFF);
        assertThat(a.admin.identify(8, nsid).data()[2]).isEqualTo((byte) 0xFF);
        assertThat(le(a.admin.log(0x00, 1024).data()).getInt(4 * 0x80)).isEqualTo(1);
        assertThat(feature(a, 0x0A, 0x83, nsid, 0).result()).isEqualTo(1);
        assertThat(feature(a, 0x09, 0x83, nsid, 1).code()).isZero();
        assertThat(feature(a, 0x09, 0x83, nsid, 0).code()).isEqualTo(0x10E);
        assertThat(feature(a, 0x0A, 0x83, -1, 0).code()).isEqualTo(INVALID_FIELD);
        assertThat(feature(a, 0x09, 0x82, nsid + 1, 0).code()).isEqualTo(0x00B);
    }

    @Test
    void keysAreRegisteredReplacedAndRemoved() throws IOException {
        assertThat(register(a, UNREGISTER | IGNORE_KEY, 0, 0)).isEqualTo(CONFLICT);
        assertThat(register(a, REPLACE, 0, 1)).isEqualTo(CONFLICT);
        assertThat(register(a, REGISTER, 0, 0)).isEqualTo(INVALID_FIELD);
        assertThat(register(a, REGISTER, 99, 1)).isZero();
        assertThat(register(a, REGISTER, 1, 2)).isEqualTo(CONFLICT);
        assertThat(register(a, REGISTER | IGNORE_KEY, 0, 2)).isEqualTo(CONFLICT);
        assertThat(register(a, REPLACE, 5, 2)).isEqualTo(CONFLICT);
        assertThat(register(a, REPLACE, 1, 2)).isZero();
        assertThat(register(a, REGISTER, 0, 2)).isZero();
        assertThat(register(a, REPLACE | IGNORE_KEY, 77, 3)).isZero();
        assertThat(register(a, UNREGISTER, 2, 0)).isEqualTo(CONFLICT);
        assertThat(register(a, UNREGISTER, 3, 9)).isZero();
        assertThat(volumes.table(volume).registrations()).isEmpty();
    }

    /** Linux sends these for IOC_PR_REGISTER with a new key of zero. */
    @Test
    void aNewKeyOfZeroUnregisters() throws IOException {
        registerBoth();
        assertThat(register(a, REPLACE, 2, 0)).isEqualTo(CONFLICT);
        assertThat(register(a, REPLACE, 0, 0)).isEqualTo(CONFLICT);
        assertThat(register(a, REPLACE, 1, 0)).isZero();
        assertThat(volumes.table(volume).registrations()).hasSize(1);
        assertThat(register(b, REGISTER | IGNORE_KEY, 0, 0)).isZero();
        assertThat(volumes.table(volume).registrations()).isEmpty();
    }

    @Test
    void invalidCommandsChangeNothing() throws IOException {
        assertThat(register(a, 3, 0, 1)).isEqualTo(INVALID_FIELD);
        assertThat(register(a, REGISTER | 1 << 30, 0, 1)).isEqualTo(INVALID_FIELD);
        assertThat(change(a, 0x0D, REGISTER, 1)).isEqualTo(0x00F);
        assertThat(acquire(a, ACQUIRE, 7, 1, 0)).isEqualTo(INVALID_FIELD);
        assertThat(acquire(a, 3, 1, 1, 0)).isEqualTo(INVALID_FIELD);
        assertThat(acquire(a, ACQUIRE | IGNORE_KEY, 1, 1, 0)).isEqualTo(INVALID_FIELD);
        assertThat(release(a, RELEASE, 0, 1)).isEqualTo(INVALID_FIELD);
        assertThat(release(a, CLEAR | IGNORE_KEY, 0, 1)).isEqualTo(INVALID_FIELD);
        assertThat(register(target.connect(0), REGISTER, 0, 1)).isEqualTo(0x027);
        assertThat(volumes.requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "1,true,false,true", "2,false,false,false", "3,true,true,true",
        "4,true,true,false", "5,true,true,true", "6,true,true,false"
    })
    void eachTypeAdmitsWhomItShould(
            int type, boolean registrantReads, boolean registrantWrites, boolean otherReads)
            throws IOException {
        ConnectedHost other = target.connect(0x0C);
        registerBoth();
        assertThat(acquire(a, ACQUIRE, type, 2, 0)).isEqualTo(CONFLICT);
        assertThat(acquire(a, ACQUIRE, type, 1, 0)).isZero();
        assertThat(report(b, 64, 1).data()[4]).isEqualTo((byte) type);
        assertThat(write(a)).isZero();
        assertThat(read(b)).isEqualTo(registrantReads ? 0 : CONFLICT);
        assertThat(write(b)).isEqualTo(registrantWrites ? 0 : CONFLICT);
        assertThat(read(other)).isEqualTo(otherReads ? 0 : CONFLICT);
        assertThat(write(other)).isEqualTo(CONFLICT);
        assertThat(release(a, RELEASE, type % 6 + 1, 1)).isEqualTo(INVALID_FIELD);
        assertThat(release(a, RELEASE, type, 1)).isZero();
        assertThat(write(other)).isZero();
    }

    @Test
    void theRegistrantIsTheHostThroughAnyController() throws IOException {
        registerBoth();
        assertThat(acquire(a, ACQUIRE, 2, 1, 0)).isZero();
        a.close();
        ConnectedHost again = target.connect(0x0A);
        assertThat(write(again)).isZero();
        assertThat(write(b)).isEqualTo(CONFLICT);
        assertThat(release(again, RELEASE, 2, 1)).isZero();
        assertThat(write(b)).isZero();
    }

    @Test
    void theReportListsRegistrantsOfBothProtocols() throws IOException {
        Nexus scsi = new Nexus("iqn.a,i,0x000000000001", 2);
        volumes.change(volume, new ReservationChange.Register(scsi, false, 0, 9, false, List.of()));
        volumes.change(
                volume, new ReservationChange.Reserve(scsi, 9, ReservationType.EXCLUSIVE_ACCESS));
        assertThat(register(a, REGISTER, 0, 1)).isZero();
        ByteBuffer status = le(report(a, 4096, 1).data());
        assertThat(status.capacity()).isEqualTo(4096);
        assertThat(status.getInt(0)).isEqualTo(2);
        assertThat(status.get(4)).isEqualTo((byte) 2);
        assertThat(status.getShort(5)).isEqualTo((short) 2);
        assertThat(status.get(9)).isEqualTo((byte) 1);
        assertThat(status.getInt(64)).isEqualTo(0x01_FFFF);
        assertThat(status.getLong(64 + 8)).isEqualTo(9);
        assertThat(status.getLong(64 + 16)).isNotZero();
        assertThat(status.getInt(128)).isEqualTo(a.controllerId);
        assertThat(status.getLong(128 + 8)).isEqualTo(1);
        assertThat(Arrays.copyOfRange(status.array(), 144, 160)).isEqualTo(filled(16, 0x0A));
        assertThat(report(a, 8, 1).data()).isEqualTo(Arrays.copyOf(status.array(), 8));
        assertThat(report(a, 4096, 0).code()).isEqualTo(0x018);
    }

    @Test
    void notificationsAreQueuedAndAnnounced() throws IOException {
        registerBoth();
        assertThat(acquire(a, ACQUIRE, 3, 1, 0)).isZero();
        assertThat(release(a, RELEASE, 3, 1)).isZero();
        assertThat(acquire(a, PREEMPT, 1, 1, 2)).isZero();
        assertThat(register(b, REGISTER, 0, 2)).isZero();
        assertThat(release(a, CLEAR, 0, 1)).isZero();
        assertThat(read(b)).isZero();
        assertThat(event(b)).isEqualTo(0x80_00_06);
        assertThat(notification(b)).containsExactly(1, 2, 2, nsid);
        assertThat(event(b)).isEqualTo(0x80_00_06);
        assertThat(notification(b)).containsExactly(2, 1, 1, nsid);
        assertThat(notification(b)).containsExactly(3, 3, 0, nsid);
        assertThat(notification(b)).containsExactly(0, 0, 0, 0);
        assertThat(notification(a)).containsExactly(0, 0, 0, 0);
    }

    @Test
    void aMaskSuppressesNotificationsUntilAReset() throws IOException {
        registerBoth();
        assertThat(feature(b, 0x09, 0x82, -1, 1 << 1).code()).isZero();
        assertThat(feature(b, 0x0A, 0x82, nsid, 0).result()).isEqualTo(1 << 1);
        assertThat(acquire(a, PREEMPT, 1, 1, 2)).isZero();
        assertThat(read(b)).isZero();
        assertThat(notification(b)).containsExactly(0, 0, 0, 0);
        assertThat(b.admin.configure(0).status()).isZero();
        assertThat(b.admin.configure(0x0046_0001).status()).isZero();
        assertThat(feature(b, 0x0A, 0x82, nsid, 0).result()).isZero();
    }

    /** No reservation is held, so nothing but the abort stops the write. */
    @Test
    void preemptAndAbortEndsAWriteThatWaitsForItsData() throws IOException {
        registerBoth();
        byte[] data = filled(512, 7);
        b.send(blocks(0x01, nsid, 0, 1), 100, 0, data, false);
        ByteBuffer r2t = b.awaitR2t();
        assertThat(acquire(a, PREEMPT_AND_ABORT, 1, 1, 2)).isZero();
        assertThat(volumes.table(volume).last())
                .isInstanceOfSatisfying(
                        ReservationChange.Preempt.class,
                        preempt -> assertThat(preempt.abort()).isTrue());
        assertThat(event(b)).isEqualTo(0x80_00_06);
        b.transfer(r2t, data);
        b.expect(100, 0x01B);
        assertThat(volumes.contents.get(volume)[0]).isZero();
        assertThat(write(b)).isZero();
    }
}
