package io.ashlar.simulation.promises;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.world.SimWorld;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What every volume and snapshot contains, while only this class writes. It reads and writes
 * directly at the groups, and runs the world meanwhile.
 */
public final class Contents {
    private static final long PATIENCE_NANOS = 20 * SimWorld.SECOND;
    private static final long RETRY_NANOS = 100 * SimWorld.MILLI;
    private static final int PIECE_BLOCKS = Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES;

    /** The layer of a {@link Reader} that is the volume itself. */
    public static final long CURRENT = 0;

    /** A volume, or its snapshot with this layer. */
    public record Reader(VolumeId volume, long layer) {}

    /**
     * A block that could not be read.
     *
     * @param isLost whether the read failed with a medium error; otherwise it kept waiting
     */
    public record Failure(Reader reader, int block, boolean isLost) {}

    private final Testbed cluster;

    /** Each block's checksum; null while it is unknown. */
    private final Map<Reader, @Nullable Integer[]> expected = new LinkedHashMap<>();

    /** Negative, so that no workload has written the same. */
    private long nextValue = -1;

    public Contents(Testbed cluster) {
        this.cluster = cluster;
    }

    /** Adds all volumes and snapshots. The first read of each block defines its contents. */
    public void addAll() {
        for (VolumeRecord volume : cluster.newest().volumes().values()) {
            if (!volume.isTrashed()) {
                expected.put(new Reader(volume.id(), CURRENT), new Integer[blocks(volume.bytes())]);
                volume.layers()
                        .snapshots()
                        .forEach((layer, snapshot) ->
                                expected.put(
                                        new Reader(volume.id(), layer),
                                        new Integer[blocks(snapshot.bytes())]));
            }
        }
    }

    private static int blocks(long bytes) {
        return (int) (bytes / Sizes.BLOCK_BYTES);
    }

    public List<Reader> readers() {
        return List.copyOf(expected.keySet());
    }

    public VolumeRecord record(VolumeId volume) {
        return Objects.requireNonNull(cluster.newest().volumes().get(volume));
    }

    private long apply(Command command) {
        Outcome outcome = cluster.submit(command);
        if (outcome instanceof Outcome.Applied(_, long value)) {
            return value;
        }
        throw new IllegalStateException(command + ": " + outcome);
    }

    private ProcessId anyProcess() {
        return cluster.newest().servers().stream()
                .filter(node -> node.adminState() == NodeRecord.AdminState.ACTIVE)
                .map(NodeRecord::process)
                .filter(process -> cluster.isUp(process.node()))
                .findFirst()
                .orElseThrow();
    }

    /** Creates a volume, and writes all of it. */
    public VolumeId create(String name, String pool, int chunks, int chunkBytes) {
        long bytes = (long) chunks * chunkBytes;
        var volume =
                new VolumeId(
                        apply(
                                new VolumeCommand.CreateVolume(
                                        name, pool, bytes, chunkBytes, 512, 0, anyProcess(), -1)));
        expected.put(new Reader(volume, CURRENT), new Integer[blocks(bytes)]);
        write(volume, 0, blocks(bytes));
        return volume;
    }

    public Reader snapshot(VolumeId volume) {
        var snapshot = new Reader(volume, record(volume).layer());
        apply(
                SnapshotCommand.TakeSnapshots.at(
                        new TreeMap<>(Map.of(volume, record(volume).accessEpoch())),
                        "s" + snapshot.layer,
                        0));
        expected.put(snapshot, of(new Reader(volume, CURRENT)).clone());
        return snapshot;
    }

    public VolumeId cloneOf(Reader snapshot, String name) {
        var clone =
                new VolumeId(
                        apply(
                                new SnapshotCommand.CloneVolume(
                                        name, snapshot.volume, snapshot.layer, anyProcess(), -1)));
        expected.put(new Reader(clone, CURRENT), of(snapshot).clone());
        return clone;
    }

    /** Deletes a snapshot, unless it is still needed. */
    public void delete(Reader snapshot) {
        if (cluster.submit(new SnapshotCommand.DeleteSnapshot(snapshot.volume, snapshot.layer))
                instanceof Outcome.Applied) {
            expected.remove(snapshot);
        }
    }

    /** Freezes what was written, so that it becomes cold. */
    public void freeze(VolumeId volume) {
        apply(new VolumeCommand.OpenLayer(volume, record(volume).accessEpoch()));
    }

    /** Accepts whatever these blocks contain next, as after an accepted loss of writes. */
    public void forget(VolumeId volume, int first, int count) {
        Arrays.fill(of(new Reader(volume, CURRENT)), first, first + count, null);
    }

    private @Nullable Integer[] of(Reader reader) {
        return Objects.requireNonNull(expected.get(reader));
    }

    /** Gives blocks new contents. Those of a write that is not acknowledged become unknown. */
    public void write(VolumeId volume, int first, int count) {
        int chunkBlocks = blocks(record(volume).chunkBytes());
        for (int block = first, length; block < first + count; block += length) {
            length = Math.min(first + count - block, pieceFrom(block, chunkBlocks));
            ByteBuffer bytes = ByteBuffer.allocate(length * Sizes.BLOCK_BYTES);
            for (int at = 0; at < bytes.capacity(); at += Sizes.BLOCK_BYTES) {
                bytes.putLong(at, nextValue--);
            }
            Blocks data = Blocks.checksummed(Payload.of(bytes.array()));
            long index = block / chunkBlocks;
            int offset = block % chunkBlocks * Sizes.BLOCK_BYTES;
            PgReply reply =
                    ask(List.of(() ->
                            new PgRequest.Write(
                                    groupOf(volume, index),
                                    record(volume).accessEpoch(),
                                    record(volume).chunk(index),
                                    offset,
                                    data.data(),
                                    data.checksums())))
                            .getFirst();
            for (int i = 0; i < length; i++) {
                of(new Reader(volume, CURRENT))[block + i] =
                        reply instanceof PgReply.Done ? data.checksums()[i] : null;
            }
        }
    }

    private static int pieceFrom(int block, int chunkBlocks) {
        int piece = Math.min(chunkBlocks, PIECE_BLOCKS);
        return piece - block % piece;
    }

    public PgId groupOf(VolumeId volume, long index) {
        VolumeRecord record = record(volume);
        return record.placementGroup(
                index, Objects.requireNonNull(cluster.newest().pools().get(record.pool())));
    }

    private record Piece(Reader reader, int first, int count) {}

    /**
     * Reads in large pieces, and then each block of those that have failed.
     *
     * @throws Violation if a read returns wrong data, or a piece fails although each block is
     *     intact
     */
    public List<Failure> read(Predicate<Reader> isWanted) {
        List<Piece> pieces = new ArrayList<>();
        for (Reader reader : readers().stream().filter(isWanted).toList()) {
            int chunkBlocks = blocks(record(reader.volume).chunkBytes());
            for (int block = 0, length; block < of(reader).length; block += length) {
                length = Math.min(of(reader).length - block, pieceFrom(block, chunkBlocks));
                pieces.add(new Piece(reader, block, length));
            }
        }
        Map<Piece, Boolean> failed = readPieces(pieces);
        List<Piece> blocks =
                failed.keySet().stream()
                        .flatMap(piece ->
                                IntStream.range(0, piece.count)
                                        .mapToObj(i -> new Piece(piece.reader, piece.first + i, 1)))
                        .toList();
        List<Failure> failures = new ArrayList<>();
        readPieces(blocks)
                .forEach((block, isLost) ->
                        failures.add(new Failure(block.reader, block.first, isLost)));
        failed.forEach((piece, isLost) -> {
            if (isLost
                    && failures.stream()
                            .noneMatch(each ->
                                    each.reader.equals(piece.reader)
                                            && each.block >= piece.first
                                            && each.block < piece.first + piece.count)
                    && readPieces(List.of(piece)).containsValue(true)) {
                throw new Violation(
                        "truth", piece + " has a medium error, and none of its blocks has");
            }
        });
        return failures;
    }

    /** Returns the pieces that have failed, with whether they are lost. */
    private Map<Piece, Boolean> readPieces(List<Piece> pieces) {
        List<@Nullable PgReply> replies =
                ask(
                        pieces.stream()
                                .<Supplier<PgRequest>>map(piece -> () -> reading(piece))
                                .toList());
        Map<Piece, Boolean> failed = new LinkedHashMap<>();
        for (int i = 0; i < pieces.size(); i++) {
            if (replies.get(i) instanceof PgReply.Done done) {
                compare(pieces.get(i), Blocks.checksummed(done.data()).checksums());
            } else {
                failed.put(pieces.get(i), replies.get(i) instanceof PgReply.Unrecovered);
            }
        }
        return failed;
    }

    private PgRequest reading(Piece piece) {
        VolumeRecord volume = record(piece.reader.volume);
        int chunkBlocks = blocks(volume.chunkBytes());
        long index = piece.first / chunkBlocks;
        PgId group = groupOf(volume.id(), index);
        int offset = piece.first % chunkBlocks * Sizes.BLOCK_BYTES;
        int length = piece.count * Sizes.BLOCK_BYTES;
        return piece.reader.layer == CURRENT
                ? new PgRequest.Read(
                        group, volume.accessEpoch(), volume.chunk(index), offset, length)
                : new PgRequest.ReadSnapshot(
                        group, new ChunkId(volume.id(), piece.reader.layer, index), offset, length);
    }

    private void compare(Piece piece, int[] found) {
        @Nullable Integer[] known = of(piece.reader);
        for (int i = 0; i < found.length; i++) {
            Integer checksum = known[piece.first + i];
            if (checksum != null && checksum != found[i]) {
                throw new Violation(
                        "layers",
                        "block " + (piece.first + i) + " of " + piece.reader + " has wrong data");
            }
            known[piece.first + i] = found[i];
        }
    }

    /** Sends all requests at once, and repeats each that is refused. Null stands for no reply. */
    private List<@Nullable PgReply> ask(List<Supplier<PgRequest>> requests) {
        List<@Nullable PgReply> replies =
                new ArrayList<>(Collections.nCopies(requests.size(), null));
        long endNanos = cluster.world().nowNanos() + PATIENCE_NANOS;
        int[] left = {requests.size()};
        CloneWorkload.Tools tools = Objects.requireNonNull(cluster.tools());
        for (int i = 0; i < requests.size(); i++) {
            int index = i;
            send(
                    tools,
                    requests.get(i),
                    endNanos,
                    reply -> {
                        replies.set(index, reply);
                        left[0]--;
                    });
        }
        cluster.world().runUntil(() -> left[0] == 0, 2 * PATIENCE_NANOS);
        return new ArrayList<>(replies);
    }

    private void send(
            CloneWorkload.Tools tools,
            Supplier<PgRequest> request,
            long endNanos,
            Consumer<PgReply> done) {
        Consumer<PgReply> onReply =
                reply -> {
                    boolean isRefused =
                            reply instanceof PgReply.Busy || reply instanceof PgReply.Fenced;
                    if (isRefused && cluster.world().nowNanos() < endNanos) {
                        cluster.world()
                                .after(RETRY_NANOS, () -> send(tools, request, endNanos, done));
                    } else {
                        done.accept(reply);
                    }
                };
        tools.shard().execute(() -> tools.groups().submit(request.get(), tools.shard(), onReply));
    }
}
