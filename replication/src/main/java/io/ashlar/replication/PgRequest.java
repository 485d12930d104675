package io.ashlar.replication;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Striping;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Payload;
import java.util.List;
import java.util.Optional;

/**
 * A request from a volume's owner to a placement group. It carries the owner's access epoch; the
 * primary rejects an epoch below the highest that it has seen (docs/dev/protocol.md, "Access
 * epochs").
 */
public sealed interface PgRequest {
    PgId pg();

    VolumeId volume();

    long accessEpoch();

    /** A request that names a chunk. */
    sealed interface OfChunk extends PgRequest {
        ChunkId chunk();

        @Override
        default VolumeId volume() {
            return chunk().volume();
        }
    }

    /** A request that needs no owner, and so has no access epoch. */
    sealed interface Unfenced extends PgRequest {
        @Override
        default long accessEpoch() {
            return 0;
        }
    }

    /**
     * Returns this request for the group that has its chunk at another striping. A request that
     * concerns a whole group is returned unchanged; its sender must check for a split afterwards.
     */
    default PgRequest regrouped(Striping striping) {
        return switch (this) {
            case Write(var pg, long epoch, var chunk, int offset, var data, int[] checksums) ->
                    new Write(
                            striping.regroup(pg, chunk.index()),
                            epoch,
                            chunk,
                            offset,
                            data,
                            checksums);
            case OrWrite(var pg, long epoch, var chunk, int offset, var data, int[] checksums) ->
                    new OrWrite(
                            striping.regroup(pg, chunk.index()),
                            epoch,
                            chunk,
                            offset,
                            data,
                            checksums);
            case Read(var pg, long epoch, var chunk, int offset, int length) ->
                    new Read(striping.regroup(pg, chunk.index()), epoch, chunk, offset, length);
            case ReadSnapshot(var pg, var chunk, int offset, int length) ->
                    new ReadSnapshot(striping.regroup(pg, chunk.index()), chunk, offset, length);
            case ListChanges(var pg, var chunk, int count, var since) ->
                    new ListChanges(striping.regroup(pg, chunk.index()), chunk, count, since);
            case ListOwn(var pg, var chunk, int count) ->
                    new ListOwn(striping.regroup(pg, chunk.index()), chunk, count);
            case CompareAndWrite(
                            var pg,
                            long epoch,
                            var chunk,
                            var compared,
                            var data,
                            int[] checksums,
                            var mark,
                            var answered) ->
                    new CompareAndWrite(
                            striping.regroup(pg, chunk.index()),
                            epoch,
                            chunk,
                            compared,
                            data,
                            checksums,
                            mark,
                            answered);
            case Settle(var pg, long epoch, var chunk, var mark) ->
                    new Settle(striping.regroup(pg, chunk.index()), epoch, chunk, mark);
            case Trim(var pg, long epoch, var range) ->
                    new Trim(striping.regroup(pg, range.chunk().index()), epoch, range);
            case Fence _, Force _, ConfirmReclaim _ -> this;
        };
    }

    /**
     * Writes inside one chunk. The primary widens it to whole blocks.
     *
     * @param offset byte offset in the chunk, a multiple of 512
     * @param data 512 bytes to 1 MiB
     * @param checksums CRC-32C of each part of the data that lies in one 4 KiB block, in order;
     *     computed where the data entered the cluster
     */
    record Write(
            PgId pg, long accessEpoch, ChunkId chunk, int offset, Payload data, int[] checksums)
            implements OfChunk {}

    /**
     * Atomically ORs the data into one chunk. The primary locks the blocks meanwhile. The operation
     * is idempotent (ADR 11).
     *
     * @param offset byte offset in the chunk, a multiple of 512
     * @param data 512 bytes to 1 MiB
     * @param checksums as in {@link Write}
     */
    record OrWrite(
            PgId pg, long accessEpoch, ChunkId chunk, int offset, Payload data, int[] checksums)
            implements OfChunk {}

    /**
     * Reads inside one chunk.
     *
     * @param offset byte offset in the chunk, a multiple of 512
     * @param length 512 bytes to 1 MiB, a multiple of 512
     */
    record Read(PgId pg, long accessEpoch, ChunkId chunk, int offset, int length)
            implements OfChunk {}

    /**
     * Reads within one chunk of a snapshot. Snapshots are immutable, so this needs no owner.
     *
     * @param chunk in the newest layer of the snapshot
     * @param offset as in {@link Read}
     * @param length as in {@link Read}
     */
    record ReadSnapshot(PgId pg, ChunkId chunk, int offset, int length)
            implements OfChunk, Unfenced {}

    /**
     * Lists the blocks of a snapshot that are allocated, or that may differ from another snapshot.
     * It uses only the index, so it may report too many blocks, but never too few. The reply is a
     * {@link ChunkPage}.
     *
     * @param chunk the first chunk, in the snapshot's newest layer; or in the volume's newest
     *     layer, if the volume is not being written
     * @param count the number of this group's chunks to cover. The page ends earlier if more than
     *     {@link ChunkPage#CHUNKS_MAX} of them are allocated
     * @param since the same chunk in the newest layer of the base snapshot, which may belong to
     *     another volume with the same placement; empty to list all allocated blocks
     */
    record ListChanges(PgId pg, ChunkId chunk, int count, Optional<ChunkId> since)
            implements OfChunk, Unfenced {}

    /**
     * Lists the blocks that only this snapshot references, which its deletion would free. The
     * volume's newest layer lists all blocks that the volume reads. Zeros are left out. The reply
     * is a {@link ChunkPage}.
     *
     * @param chunk the first chunk, in the snapshot's newest layer; {@code count} is as in {@link
     *     ListChanges}
     */
    record ListOwn(PgId pg, ChunkId chunk, int count) implements OfChunk, Unfenced {}

    /**
     * Done if the group has freed every block of the volume that no reader referenced at a log
     * index; otherwise Busy.
     */
    record ConfirmReclaim(PgId pg, VolumeId volume, long index) implements Unfenced {}

    /**
     * Atomically writes one logical block if it has the expected contents. The primary locks the
     * block meanwhile. A retry of a command whose compare mark still exists gets the original reply
     * (ADR 9).
     *
     * @param compared the expected contents; 512 or 4096 bytes, within one 4 KiB block
     * @param data the new contents, of the same length
     * @param checksums CRC-32C of {@code compared} and of {@code data}
     * @param mark identifies the command and its byte range
     * @param answered earlier commands on this range whose replies the host had received, so that
     *     this command is not a retry of them; omits commands whose marks are settled
     */
    record CompareAndWrite(
            PgId pg,
            long accessEpoch,
            ChunkId chunk,
            Payload compared,
            Payload data,
            int[] checksums,
            CompareMark mark,
            List<CompareMark.Command> answered)
            implements OfChunk {}

    /**
     * The host has received the reply to that command, so its later commands are not retries of it.
     */
    record Settle(PgId pg, long accessEpoch, ChunkId chunk, CompareMark mark) implements OfChunk {}

    /** Makes whole blocks read as zeros, and frees the space that no snapshot needs. */
    record Trim(PgId pg, long accessEpoch, BlockRange range) implements PgRequest {
        @Override
        public VolumeId volume() {
            return range.chunk().volume();
        }
    }

    /**
     * Installs an access epoch. Completes when all of the volume's requests with a lower epoch have
     * completed.
     */
    record Fence(PgId pg, VolumeId volume, long accessEpoch) implements PgRequest {}

    /** Completes when all writes that the group has acknowledged are fsynced on all members. */
    record Force(PgId pg, VolumeId volume, long accessEpoch) implements PgRequest {}
}
