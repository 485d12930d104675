package io.ashlar.nvme;

import static io.ashlar.nvme.ConnectedHost.NONE;
import static io.ashlar.nvme.ConnectedHost.blocks;
import static io.ashlar.nvme.ConnectedHost.le;

import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.crypt.NvmeKeys;
import io.ashlar.nvme.command.TransportType;
import io.ashlar.nvme.controller.ControllerLimits;
import io.ashlar.nvme.controller.Controllers;
import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.testsupport.Claim;
import io.ashlar.testsupport.FuzzInput;
import io.ashlar.testsupport.LogWatch;
import io.ashlar.testsupport.ManualShard;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.IoError;
import io.ashlar.volume.memory.MemoryBudget;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Fuzz target: whatever a host sends on two connections, from their first byte on, each command is
 * answered once or its connection ends, and nothing is left behind.
 *
 * <p>The first byte of an input says how far the connections are set up. Steps follow: a byte with
 * the kind of step and its flags, then its arguments. Lengths, digests and transfer tags are
 * correct unless the step says otherwise.
 */
public final class ConnectionFuzz {
    private static final String SUBSYSTEM = "nqn.2026-11.io.ashlar:test";
    private static final int NSID = 7;

    // The first byte.
    private static final int OPENED = 0;
    private static final int INITIALIZED = 1;
    private static final int CONNECTED = 2;
    private static final int STAGE = 0x03;
    private static final int DIGESTS = 0x04;

    /** The host has a DH-HMAC-CHAP key, which the input cannot know. */
    private static final int KEY = 0x08;

    // Kinds of step.
    private static final int COMMAND = 0;
    private static final int CONNECT = 1;
    private static final int TRANSFER = 2;
    private static final int RAW = 3;
    private static final int SECONDS = 4;
    private static final int HOST_READS = 5;
    private static final int VOLUME_ERROR = 6;
    private static final int KIND = 0x07;

    // Flags of a step.
    private static final int IO = 0x08;
    private static final int VOLUMES_WAIT = 0x10;
    private static final int DAMAGED = 0x20;
    private static final int OWN_DESCRIPTOR = 0x40;

    private static final int STEPS_MAX = 100;
    private static final int CAPSULE_BYTES_MAX = 8192;
    private static final long SECOND_NANOS = 1_000_000_000;

    /** For each connection: why it was refused, and why it ended. */
    private static final int LINES_MAX = 4;

    private final MemoryVolumes volumes = new MemoryVolumes();
    private final VolumeId volume = volumes.add(1 << 20, 512);
    private final ManualShard shard = new ManualShard();
    private final MemoryBudget budget = new MemoryBudget(4 << 20);
    private final Controllers controllers = new Controllers();
    private final FuzzedConnection admin;
    private final FuzzedConnection io;
    private boolean hasKey;

    private ConnectionFuzz() {
        volumes.add(64 << 10, 4096);
        var limits =
                new ControllerLimits(
                        128, 4, CAPSULE_BYTES_MAX, 1 << 20, FuzzedConnection.CREDIT_BYTES, 10);
        var target =
                new TargetContext(
                        TransportType.TCP,
                        SUBSYSTEM,
                        "1",
                        volumes,
                        limits,
                        controllers,
                        budget,
                        Nonces.system());
        admin = new FuzzedConnection(target, shard);
        io = new FuzzedConnection(target, shard);
    }

    /** One input; throws if the target misbehaves. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        try (LogWatch log = new LogWatch()) {
            FuzzInput in = new FuzzInput(bytes);
            ConnectionFuzz run = new ConnectionFuzz();
            run.setUp(in.u8());
            for (int i = 0; i < STEPS_MAX && in.remaining() > 0; i++) {
                run.step(in);
            }
            run.end();
            log.check(LINES_MAX);
        }
    }

    private void setUp(int mode) {
        hasKey = (mode & KEY) != 0;
        if (hasKey) {
            var key = Optional.of(NvmeKey.generate(NvmeKey.Kind.DHCHAP, Nonces.system()));
            volumes.keys.put(HostQueue.HOST, new NvmeKeys(key, key, Optional.empty()));
        }
        if ((mode & STAGE) >= INITIALIZED) {
            admin.initialize((mode & DIGESTS) != 0);
            io.initialize((mode & DIGESTS) != 0);
        }
        if ((mode & STAGE) >= CONNECTED) {
            int id = (int) succeed(admin, connect(0), connectData(0xFFFF)) & 0xFFFF;
            if (!hasKey) {
                succeed(admin, enable(), NONE);
                succeed(io, connect(1), connectData(id));
            }
        }
    }

    private long succeed(FuzzedConnection connection, ByteBuffer entry, byte[] data) {
        connection.capsule(described(entry, data), data, false);
        shard.run();
        return connection.result();
    }

    /** Without data in the capsule the length stays what the command says. */
    private static ByteBuffer described(ByteBuffer entry, byte[] data) {
        return data.length == 0
                ? entry.put(39, (byte) 0x5A)
                : entry.putLong(24, 0).putInt(32, data.length).put(39, (byte) 0x01);
    }

    private void step(FuzzInput in) {
        int step = in.u8();
        FuzzedConnection connection = (step & IO) != 0 ? io : admin;
        boolean isDamaged = (step & DAMAGED) != 0;
        switch (step & KIND) {
            case COMMAND, CONNECT -> {
                ByteBuffer entry = le(in.take(64));
                byte[] data = (step & KIND) == CONNECT ? patchedConnectData(in) : data(in);
                boolean isAsGiven = (step & OWN_DESCRIPTOR) != 0;
                connection.capsule(isAsGiven ? entry : described(entry, data), data, isDamaged);
            }
            case TRANSFER -> connection.transfer(4 * in.u16() + 4, in.u8(), isDamaged);
            case RAW -> connection.raw(in.take(in.u8()));
            case SECONDS -> pass(in.u8() % 16);
            case HOST_READS -> connection.setHostReading(in.u8() % 2 == 1);
            case VOLUME_ERROR ->
                    volumes.error = IoError.values()[in.u8() % IoError.values().length];
            default ->
                    volumes.tell(
                            in.u8() % 2 == 0
                                    ? new AssociationEvent.PathsChanged(volume)
                                    : new AssociationEvent.CapacityChanged(volumes.add(4096, 512)));
        }
        if ((step & VOLUMES_WAIT) == 0) {
            shard.run();
        }
        Claim.that(
                !hasKey
                        || volumes.associated.stream()
                                .noneMatch(id -> id.host().equals(HostQueue.HOST)),
                "a host is admitted without its key");
    }

    /** A length, and the first bytes; the rest is zero. */
    private static byte[] data(FuzzInput in) {
        int bytes = in.u16() % (CAPSULE_BYTES_MAX + 2);
        return Arrays.copyOf(in.take(in.u8()), bytes);
    }

    /** Valid data for a controller id, with some bytes replaced. */
    private static byte[] patchedConnectData(FuzzInput in) {
        byte[] data = connectData(in.u16());
        int at = in.u16() % data.length;
        byte[] patch = in.take(in.u8());
        System.arraycopy(patch, 0, data, at, Math.min(patch.length, data.length - at));
        return data;
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            shard.advance(SECOND_NANOS);
            admin.machine.queue().onTick();
            io.machine.queue().onTick();
        }
    }

    private void end() {
        io.setHostReading(true);
        do {
            shard.advance(SECOND_NANOS);
            shard.advance(SECOND_NANOS);
        } while (io.transfer(Integer.MAX_VALUE, 0, false));
        io.checkAllAnswered();
        admin.machine.queue().drop("the input has ended");
        io.machine.queue().drop("the input has ended");
        shard.advance(SECOND_NANOS);
        Claim.within(budget.used(), 0, 0, "memory in use");
        Claim.within(controllers.size(), 0, 0, "the number of controllers");
        Claim.that(volumes.associated.isEmpty(), "an association is left");
    }

    // ---- seeds

    /** Each command, and the exchanges that take several. */
    public static List<byte[]> seeds() {
        byte[] block = new byte[512];
        byte[] keys = le(new byte[16]).putLong(0, 1).putLong(8, 1).array();
        byte[] range = le(new byte[32]).putInt(4, 8).array();
        byte[] initialize = HostQueue.header(0x00, 128).putInt(4, 128).array();
        ByteBuffer largeLog = entry(0x02, 0xFFFF_000C).putInt(44, 3).putInt(32, 1 << 20);
        byte[] transfer = {TRANSFER | IO, -1, -1, 0};
        byte[] negotiate =
                le(new byte[72])
                        .put(7, (byte) 1)
                        .putInt(8, 0x01_01_00_01)
                        .put(12, (byte) 1)
                        .array();
        byte[] reply = le(new byte[80]).putShort(0, (short) 0x02_01).put(6, (byte) 32).array();
        return List.of(
                join(
                        new byte[] {CONNECTED | KEY},
                        command(0, authentication(0x05, negotiate.length), negotiate),
                        command(0, authentication(0x06, 4096), NONE),
                        command(0, authentication(0x05, reply.length), reply),
                        command(0, authentication(0x06, 4096), NONE)),
                join(new byte[] {OPENED, RAW, (byte) 128}, initialize),
                join(
                        new byte[] {INITIALIZED},
                        connectStep(0, connect(0), 0xFFFF),
                        command(0, enable(), NONE),
                        connectStep(IO, connect(1), 1),
                        command(IO, HostQueue.entry(0x7F, 0x08), NONE)),
                join(
                        new byte[] {CONNECTED},
                        command(0, entry(0x06, 0).putInt(32, 4096), NONE),
                        command(0, entry(0x09, 0x0B).putInt(44, 0x900), NONE),
                        command(0, entry(0x0A, 0x07), NONE),
                        command(0, entry(0x18, 0), NONE),
                        command(0, entry(0x0C, 0).putShort(2, (short) 9), NONE),
                        new byte[] {KIND, 0, SECONDS, 3},
                        command(0, enable().putInt(48, 0), NONE)),
                join(
                        new byte[] {CONNECTED, HOST_READS, 0},
                        command(0, largeLog.putShort(2, (short) 1), NONE),
                        command(0, largeLog.putShort(2, (short) 2), NONE),
                        command(0, largeLog.putShort(2, (short) 3), NONE),
                        command(0, largeLog.putShort(2, (short) 4), NONE)),
                join(
                        new byte[] {CONNECTED | DIGESTS},
                        command(IO, blocks(0x01, NSID, 0, 1), block),
                        command(IO, blocks(0x01, NSID, 8, 32).putInt(32, 32 * 512), NONE),
                        transfer,
                        new byte[] {VOLUME_ERROR, (byte) IoError.OVERLOADED.ordinal()},
                        command(IO, blocks(0x02, NSID, 0, 8).putInt(32, 4096), NONE)),
                join(
                        new byte[] {CONNECTED},
                        command(IO, blocks(0x05, NSID, 0, 1).putInt(0, 0x1_01_05), block),
                        command(
                                IO,
                                blocks(0x01, NSID, 0, 1).put(1, (byte) 2).putInt(32, 512),
                                NONE),
                        transfer,
                        command(IO | VOLUMES_WAIT, blocks(0x08, NSID, 0, 8), NONE),
                        command(0, entry(0x08, 1), NONE)),
                join(
                        new byte[] {CONNECTED},
                        command(IO, entry(0x00, 0), NONE),
                        command(IO, entry(0x09, 0).putInt(44, 4), range),
                        command(IO, blocks(0x0C, NSID, 0, 8), NONE),
                        command(IO, entry(0x19, 64), new byte[32]),
                        command(IO, entry(0x0D, 0), keys),
                        command(IO, entry(0x11, 1 << 8), keys),
                        command(IO, entry(0x0E, 63).putInt(44, 1).putInt(32, 256), NONE),
                        command(IO, entry(0x15, 1 << 8), keys)));
    }

    private static ByteBuffer entry(int opcode, int dword10) {
        return HostQueue.entry(opcode, NSID).putInt(40, dword10);
    }

    private static ByteBuffer connect(int queueId) {
        ByteBuffer entry = HostQueue.entry(0x7F, 0x01).putInt(48, 5000);
        return entry.putShort(42, (short) queueId).putShort(44, (short) 15);
    }

    private static byte[] connectData(int controllerId) {
        return HostQueue.connectData(controllerId, SUBSYSTEM, HostQueue.HOST);
    }

    private static ByteBuffer authentication(int type, int bytes) {
        return HostQueue.entry(0x7F, type)
                .putInt(32, bytes)
                .putInt(40, 0xE9_01_01_00)
                .putInt(44, bytes);
    }

    private static ByteBuffer enable() {
        return HostQueue.entry(0x7F, 0x00).putInt(44, 0x14).putInt(48, 0x0046_0001);
    }

    private static byte[] command(int flags, ByteBuffer entry, byte[] data) {
        byte[] first = Arrays.copyOf(data, Math.min(data.length, 32));
        byte[] lengths = {(byte) (data.length >> 8), (byte) data.length, (byte) first.length};
        return join(new byte[] {(byte) (COMMAND | flags)}, entry.array(), lengths, first);
    }

    private static byte[] connectStep(int flags, ByteBuffer entry, int controllerId) {
        byte[] noPatch = {(byte) (controllerId >> 8), (byte) controllerId, 0, 0, 0};
        return join(new byte[] {(byte) (CONNECT | flags)}, entry.array(), noPatch);
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
