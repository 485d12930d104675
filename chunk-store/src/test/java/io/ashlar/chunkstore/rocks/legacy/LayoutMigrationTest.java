package io.ashlar.chunkstore.rocks.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.rocks.db.Keys;
import io.ashlar.chunkstore.rocks.db.NativeLibrary;
import io.ashlar.chunkstore.rocks.index.BlockIndex;
import io.ashlar.chunkstore.rocks.index.PackedBlocks;
import io.ashlar.chunkstore.rocks.legacy.LayoutMigration.Piece;
import io.ashlar.chunkstore.rocks.legacy.LayoutMigration.Progress;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ByteBufferGetStatus;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The migration selects its next piece concurrently with the write thread. */
class LayoutMigrationTest {
    private static final PgId PG = new PgId(1, 2);
    private static final PgId NEXT_PG = new PgId(1, 3);
    private static final ChunkId CHUNK = new ChunkId(new VolumeId(7), 1, 3);

    @TempDir Path directory;

    @Test
    void continuesAfterBlocksThatAreDeletedBetweenTheSeekAndTheRead() throws Exception {
        NativeLibrary.load(Path.of("target", "native"));
        byte[] deleted = Keys.block(PG, CHUNK, 5);
        try (RocksDB db = RocksDB.open(directory.toString());
                ReadOptions options = new ReadOptions()) {
            db.put(deleted, new byte[1]);
            db.put(Keys.block(NEXT_PG, CHUNK, 0), new byte[1]);
            RocksDB racing = new DeleteBeforeRead(db, deleted);
            PackedBlocks packed =
                    new PackedBlocks(racing, db.getDefaultColumnFamily(), options, true);
            Progress start = new Progress(0, 2, new byte[Keys.BLOCK_BYTES]);

            Piece first = LayoutMigration.next(packed, start).orElseThrow();
            assertThat(first.units()).isEmpty();
            assertThat(first.pg()).isEqualTo(PG);

            Piece second = LayoutMigration.next(packed, first.after()).orElseThrow();
            assertThat(second.units()).containsExactly(new BlockIndex.Key(NEXT_PG, CHUNK, 0));
            assertThat(second.pg()).isEqualTo(NEXT_PG);
            assertThat(LayoutMigration.next(packed, second.after())).isEmpty();
        }
    }

    /** A second handle of an open database that deletes a key before each MultiGet. */
    private static final class DeleteBeforeRead extends RocksDB {
        private final byte[] key;

        DeleteBeforeRead(RocksDB db, byte[] key) {
            super(db.getNativeHandle());
            disOwnNativeHandle();
            this.key = key;
        }

        @Override
        public List<ByteBufferGetStatus> multiGetByteBuffers(
                ReadOptions options,
                List<ColumnFamilyHandle> families,
                List<ByteBuffer> keys,
                List<ByteBuffer> values)
                throws RocksDBException {
            delete(key);
            return super.multiGetByteBuffers(options, families, keys, values);
        }
    }
}
