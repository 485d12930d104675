package io.ashlar.benchmarks.ladder;

import static io.ashlar.common.Sizes.BLOCK_BYTES;

import io.ashlar.common.Check;
import io.ashlar.common.Sizes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * One of a rung's three nodes, on one event loop. The first owns the volume. It has no timeouts,
 * leases, admission or recovery: any failure ends the process.
 */
final class LadderNode {
    static final int GROUPS = 64;
    static final int CHUNK_BLOCKS = Sizes.CHUNK_BYTES_DEFAULT / BLOCK_BYTES;

    /**
     * A frame is a type and an id. All but {@code STORED} continue with block, checksum and data.
     */
    private static final int FORWARD = 0;

    private static final int REPLICATE = 1;
    private static final int STORED = 2;
    private static final int HEAD_BYTES = 1 + Integer.BYTES;
    private static final int WRITE_BYTES = HEAD_BYTES + 2 * Integer.BYTES + BLOCK_BYTES;

    private final Rung rung;
    private final int self;
    private final int blocks;
    private final Replica replica;
    private final Peer[] peers = new Peer[LadderProcess.NODES];
    private final IntObjectMap<Runnable> awaited = new IntObjectHashMap<>(1024);
    private final CRC32C crc = new CRC32C();
    private int nextId;

    LadderNode(Rung rung, int self, int blocks, Replica replica) {
        this.rung = rung;
        this.self = self;
        this.blocks = blocks;
        this.replica = replica;
    }

    int blocks() {
        return blocks;
    }

    /** Returns the handler for the connection to another node. */
    Connection connect(int node, Channel channel) {
        peers[node] = new Peer(channel);
        return peers[node];
    }

    /** A host's write, of the block at the buffer's reader index. */
    void write(int block, ByteBuf data, Runnable done) {
        int checksum = checksum(data);
        int primary = group(block) % peers.length;
        if (primary == self) {
            replicate(block, data, checksum, done);
        } else {
            peers[primary].send(FORWARD, block, data, checksum, done);
        }
    }

    void read(int block, Consumer<byte[]> done) {
        replica.read(group(block), block, done);
    }

    private void replicate(int block, ByteBuf data, int checksum, Runnable done) {
        Runnable stored =
                new Runnable() {
                    private int missing = peers.length;

                    @Override
                    public void run() {
                        if (--missing == 0) {
                            done.run();
                        }
                    }
                };
        for (int node = 0; node < peers.length; node++) {
            if (node != self) {
                peers[node].send(REPLICATE, block, data, checksum, stored);
            }
        }
        store(block, data, checksum, stored);
    }

    private void store(int block, ByteBuf data, int checksum, Runnable done) {
        Check.invariant(checksum(data) == checksum, "a block is corrupt");
        replica.write(group(block), block, data, checksum, done);
    }

    private int group(int block) {
        return rung.includes(Rung.GROUPS) ? block / CHUNK_BLOCKS % GROUPS : 0;
    }

    private int checksum(ByteBuf data) {
        if (!rung.includes(Rung.CHECKSUMS)) {
            return 0;
        }
        crc.reset();
        crc.update(data.internalNioBuffer(data.readerIndex(), BLOCK_BYTES));
        return (int) crc.getValue();
    }

    private final class Peer extends Connection {
        Peer(Channel channel) {
            super(channel);
        }

        void send(int type, int block, ByteBuf data, int checksum, Runnable done) {
            awaited.put(nextId, done);
            out().writeByte(type)
                    .writeInt(nextId++)
                    .writeInt(block)
                    .writeInt(checksum)
                    .writeBytes(data, data.readerIndex(), BLOCK_BYTES);
        }

        @Override
        boolean receive(ByteBuf in) {
            if (in.readableBytes() < HEAD_BYTES
                    || (in.getByte(in.readerIndex()) != STORED
                            && in.readableBytes() < WRITE_BYTES)) {
                return false;
            }
            int type = in.readByte();
            int id = in.readInt();
            if (type == STORED) {
                awaited.remove(id).run();
                return true;
            }
            int block = in.readInt();
            int checksum = in.readInt();
            Runnable answer = () -> out().writeByte(STORED).writeInt(id);
            if (type == FORWARD) {
                replicate(block, in, checksum, answer);
            } else {
                store(block, in, checksum, answer);
            }
            in.skipBytes(BLOCK_BYTES);
            return true;
        }
    }
}
