package io.ashlar.nvme;

import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.NvmeKeys;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.AccessKind;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.Notice;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.CopyPoint;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.HostConnections;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.PathState;
import io.ashlar.volume.Portal;
import io.ashlar.volume.Reset;
import io.ashlar.volume.SpaceEstimate;
import io.ashlar.volume.VolumeInfo;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.statistics.VolumeTotals;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Volumes in memory, as node 1 shows them; node 2 is another path. */
final class MemoryVolumes implements VolumeService {
    static final NodeId HERE = new NodeId(1);
    static final NodeId THERE = new NodeId(2);

    private record Told(AssociationId id, Shard shard, Consumer<AssociationEvent> listener) {}

    /** An I/O queue, and the shard on which its proof may be used. */
    record Opened(Shard shard, ConnectionProof.OutOfBand proof) {}

    final List<Opened> connections = new CopyOnWriteArrayList<>();
    final Map<VolumeId, byte[]> contents = new ConcurrentHashMap<>();
    final List<AssociationId> associated = new CopyOnWriteArrayList<>();
    final List<IoRequest> requests = new CopyOnWriteArrayList<>();
    final List<Long> stamps = new CopyOnWriteArrayList<>();
    final List<Long> delivered = new CopyOnWriteArrayList<>();
    private final Map<VolumeId, ReservationTable> tables = new ConcurrentHashMap<>();
    private final SortedMap<Integer, VolumeInfo> volumes = new TreeMap<>();
    private final List<Told> told = new CopyOnWriteArrayList<>();
    private final Map<String, ChapSecrets> secrets = new ConcurrentHashMap<>();
    volatile NodeId owner = HERE;
    volatile boolean isReady = true;
    volatile OptionalInt controllerRange = OptionalInt.of(HERE.value());
    final Map<String, NvmeKeys> keys = new ConcurrentHashMap<>();

    /** What the next I/O fails with; null if it does not. */
    volatile IoError error;

    /** Writes are not answered until they are aborted. */
    volatile boolean isStuck;

    /** Receives the completion of each closed connection's fence. */
    volatile Consumer<Runnable> onFence = Runnable::run;

    volatile List<Portal> portals =
            List.of(new Portal(HERE, "192.0.2.1", 4420), new Portal(THERE, "2001:db8::2", 4421));

    synchronized VolumeId add(long bytes, int blockBytes) {
        VolumeId id = new VolumeId(volumes.size() + 7L);
        UUID identity = new UUID(0x1234_5678_9ABC_DEF0L, id.value());
        volumes.put(
                volumes.size(),
                new VolumeInfo(
                        id,
                        "v" + id,
                        bytes,
                        blockBytes,
                        identity,
                        false,
                        false,
                        false,
                        1 << 20,
                        false));
        contents.put(id, new byte[(int) bytes]);
        return id;
    }

    synchronized void unmapAll() {
        volumes.clear();
    }

    void tell(AssociationEvent event) {
        told.forEach(each -> each.shard.execute(() -> each.listener.accept(event)));
    }

    void protect(String host, ChapSecrets chap) {
        secrets.put(host, chap);
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    @Override
    public UUID clusterId() {
        return new UUID(0x0A51_1A0F_0000_4000L, 0x8000_0000_0000_0001L);
    }

    @Override
    public NodeId localNode() {
        return HERE;
    }

    @Override
    public SpaceEstimate space(VolumeId volume) {
        return new SpaceEstimate(1L << 40, 75, 15);
    }

    @Override
    public List<Portal> portals(HostProtocol protocol) {
        return protocol == HostProtocol.NVME
                ? portals
                : List.of(new Portal(HERE, "192.0.2.101", 4420));
    }

    @Override
    public synchronized SortedMap<Integer, VolumeInfo> volumes(String host) {
        return new TreeMap<>(volumes);
    }

    @Override
    public NvmeKeys nvmeKeys(String nqn) {
        return keys.getOrDefault(nqn, NvmeKeys.NONE);
    }

    @Override
    public OptionalInt controllerRange() {
        return controllerRange;
    }

    @Override
    public Optional<ChapSecrets> chap(String host) {
        return Optional.ofNullable(secrets.get(host));
    }

    @Override
    public SortedMap<NodeId, PathState> paths(VolumeId volume, String host) {
        SortedMap<NodeId, PathState> paths = new TreeMap<>();
        for (NodeId node : List.of(HERE, THERE)) {
            paths.put(node, node.equals(owner) ? PathState.OPTIMIZED : PathState.NON_OPTIMIZED);
        }
        return paths;
    }

    @Override
    public void associate(
            AssociationId id,
            Consumer<AssociationEvent> listener,
            Shard shard,
            Consumer<Association> done) {
        associated.add(id);
        told.add(new Told(id, shard, listener));
        shard.execute(() -> done.accept(new MemoryAssociation(id, shard)));
    }

    ReservationTable table(VolumeId volume) {
        return tables.getOrDefault(volume, ReservationTable.EMPTY);
    }

    /** Applies the real rules, and notifies the associations that they name. */
    synchronized IoResult change(VolumeId volume, ReservationChange change) {
        ReservationTable before = table(volume);
        ReservationTable.Result result = before.apply(change, List.of(1, 2));
        tables.put(volume, result.table());
        for (Told each : told) {
            Notice notice = result.table().notices().get(nexus(each.id));
            if (notice != null && notice.number() > before.noticeCount()) {
                var event = new AssociationEvent.ReservationsChanged(volume, notice.kind());
                each.shard.execute(() -> each.listener.accept(event));
            }
        }
        return switch (result.verdict()) {
            case DONE -> IoResult.DONE;
            case CONFLICT -> new IoResult.Failed(IoError.RESERVATION_CONFLICT);
            default -> new IoResult.Failed(IoError.INVALID_RESERVATION);
        };
    }

    private static Nexus nexus(AssociationId id) {
        return Nexus.of(id.initiatorPort(), id.ingress().value());
    }

    private synchronized IoResult admit(AssociationId sender, IoRequest request) {
        requests.add(request);
        AccessKind kind =
                switch (request) {
                    case IoRequest.Read _ -> AccessKind.READ;
                    case IoRequest.ChangeReservations _ -> AccessKind.OTHER;
                    default -> AccessKind.WRITE;
                };
        return table(request.volume()).permits(nexus(sender), kind)
                ? apply(request)
                : new IoResult.Failed(IoError.RESERVATION_CONFLICT);
    }

    private IoResult apply(IoRequest request) {
        IoError failure = error;
        if (failure != null) {
            error = null;
            return new IoResult.Failed(failure);
        }
        byte[] bytes = contents.get(request.volume());
        return switch (request) {
            case IoRequest.Read(_, long offset, int length) ->
                    new IoResult.Done(
                            Payload.of(
                                    Arrays.copyOfRange(
                                            bytes, (int) offset, (int) offset + length)));
            case IoRequest.Write(_, long offset, Payload data, _) -> {
                data.copyTo(0, bytes, (int) offset, data.length());
                yield IoResult.DONE;
            }
            case IoRequest.Zero(_, long offset, long length, _) -> {
                Arrays.fill(bytes, (int) offset, (int) (offset + length), (byte) 0);
                yield IoResult.DONE;
            }
            case IoRequest.CompareAndWrite(var volume, long offset, var compared, var data) -> {
                int at = (int) offset;
                byte[] found = Arrays.copyOfRange(bytes, at, at + compared.length());
                int differing = Arrays.mismatch(found, compared.toByteArray());
                yield differing >= 0
                        ? new IoResult.Miscompared(differing)
                        : apply(new IoRequest.Write(volume, offset, data, true));
            }
            case IoRequest.ChangeReservations(var volume, var change) -> change(volume, change);
            case IoRequest.Flush _ -> IoResult.DONE;
            default -> throw new AssertionError(request + " is not sent over NVMe");
        };
    }

    private final class MemoryAssociation implements Association {
        private final AssociationId id;
        private final Shard shard;
        private final Map<Long, Consumer<IoResult>> pending = new HashMap<>();
        private long numbers;

        MemoryAssociation(AssociationId id, Shard shard) {
            this.id = id;
            this.shard = shard;
        }

        @Override
        public AssociationId id() {
            return id;
        }

        @Override
        public HostConnections on(Shard other) {
            return new MemoryAssociation(id, other);
        }

        @Override
        public HostConnection openConnection(ConnectionProof proof) {
            connections.add(new Opened(shard, (ConnectionProof.OutOfBand) proof));
            return new MemoryConnection();
        }

        private void answer(long number, IoResult result) {
            Consumer<IoResult> done = pending.remove(number);
            if (done != null) {
                done.accept(result);
            }
        }

        @Override
        public void abort(long command, Runnable done) {
            shard.execute(() -> {
                answer(command, new IoResult.Failed(IoError.ABORTED));
                done.run();
            });
        }

        @Override
        public void close(Runnable done) {
            associated.remove(id);
            shard.execute(done);
        }

        @Override
        public void abortUnsubmitted(VolumeId volume, Runnable done) {
            throw new AssertionError();
        }

        @Override
        public void reset(VolumeId volume, Reset reset, Runnable done) {
            throw new AssertionError();
        }

        @Override
        public void clear(VolumeId volume, Runnable done) {
            throw new AssertionError();
        }

        @Override
        public void resetNexus(Collection<VolumeId> all, Runnable done) {
            throw new AssertionError();
        }

        @Override
        public boolean isPermitted(VolumeId volume, AccessKind kind) {
            return true;
        }

        @Override
        public void reservations(VolumeId volume, Consumer<Optional<ReservationTable>> done) {
            shard.execute(() -> done.accept(Optional.of(table(volume))));
        }

        @Override
        public void copyPoint(VolumeId volume, long number, Consumer<Optional<CopyPoint>> done) {
            throw new AssertionError();
        }

        @Override
        public void totals(VolumeId volume, Consumer<VolumeTotals> done) {
            throw new AssertionError();
        }

        @Override
        public void move(VolumeId volume, NodeId target, Consumer<MoveResult> done) {
            throw new AssertionError();
        }

        private final class MemoryConnection implements HostConnection {
            private long reads;

            @Override
            public void received(int bytes, boolean queueEmpty) {
                assert shard.isCurrent();
                reads++;
            }

            @Override
            public long stamp() {
                return reads;
            }

            @Override
            public long nanos() {
                return 0;
            }

            @Override
            public void awaited(VolumeId volume, long sinceNanos) {}

            @Override
            public long submit(IoRequest request, long stamp, Consumer<IoResult> done) {
                stamps.add(stamp);
                assert shard.isCurrent();
                assert stamp > 0 && stamp <= reads : "stamp from nowhere";
                long number = ++numbers;
                pending.put(number, done);
                if (!isStuck || !(request instanceof IoRequest.Write)) {
                    shard.execute(() -> answer(number, admit(id, request)));
                }
                return number;
            }

            @Override
            public void delivered(long command) {
                delivered.add(command);
            }

            @Override
            public void closed() {
                closed(() -> {});
            }

            @Override
            public void closed(Runnable done) {
                onFence.accept(() -> shard.execute(done));
            }
        }
    }
}
