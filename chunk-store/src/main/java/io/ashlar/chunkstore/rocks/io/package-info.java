/**
 * The read and write paths of a device. Start at {@link io.ashlar.chunkstore.rocks.io.WriteThread}
 * and {@link io.ashlar.chunkstore.rocks.io.ChunkReader}.
 */
@NullMarked
package io.ashlar.chunkstore.rocks.io;

import org.jspecify.annotations.NullMarked;
