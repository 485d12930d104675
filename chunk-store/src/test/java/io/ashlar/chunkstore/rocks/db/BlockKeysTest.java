package io.ashlar.chunkstore.rocks.db;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** With corrupt files, a seek returns a key that was stored, or fails. */
class BlockKeysTest {
    @TempDir Path directory;
    private RocksDB db;
    private ReadOptions readOptions;

    @BeforeEach
    void storeOneBlock() throws Exception {
        NativeLibrary.load(Path.of("target", "native"));
        readOptions = new ReadOptions();
        try (Options options = new Options().setCreateIfMissing(true).setEnableBlobFiles(true);
                FlushOptions flush = new FlushOptions()) {
            db = RocksDB.open(options, directory.toString());
            db.put(key(5), new byte[Sizes.BLOCK_BYTES]);
            db.flush(flush);
        }
    }

    @AfterEach
    void close() {
        db.close();
        readOptions.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void findsTheKeyOfACorruptBlob(int from) throws Exception {
        corrupt("*.blob", 1000);
        assertThat(keys(db).firstFrom(key(from))).contains(key(5));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 100})
    void aDeleteDuringTheSearchYieldsNoOtherKey(int seek) throws Exception {
        corrupt("*.blob", 1000);
        assertThat(keys(new DeleteBeforeSeek(db, seek)).firstFrom(key(0))).contains(key(5));
        assertThat(keys(db).firstFrom(key(0))).isEmpty();
    }

    @Test
    void failsIfTheKeysAreCorrupt() throws Exception {
        corrupt("*.sst", 10);
        assertThatThrownBy(() -> keys(db).firstFrom(key(0)))
                .isInstanceOf(RocksDBException.class)
                .hasMessageContaining("keys");
    }

    private BlockKeys keys(RocksDB handle) {
        return new BlockKeys(handle, db.getDefaultColumnFamily(), readOptions);
    }

    private static byte[] key(int block) {
        return Keys.block(new PgId(1, 2), new ChunkId(new VolumeId(7), 1, 3), block);
    }

    private void corrupt(String glob, int offset) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            Path file = files.iterator().next();
            byte[] bytes = Files.readAllBytes(file);
            bytes[offset] ^= 1;
            Files.write(file, bytes);
        }
    }

    /** A second handle of an open database that deletes the block before the given seek. */
    private static final class DeleteBeforeSeek extends RocksDB {
        private int seeksLeft;

        DeleteBeforeSeek(RocksDB db, int seek) {
            super(db.getNativeHandle());
            disOwnNativeHandle();
            this.seeksLeft = seek;
        }

        @Override
        public RocksIterator newIterator(ColumnFamilyHandle family, ReadOptions options) {
            if (--seeksLeft == 0) {
                try {
                    delete(key(5));
                } catch (RocksDBException e) {
                    throw new AssertionError(e);
                }
            }
            return super.newIterator(family, options);
        }
    }
}
