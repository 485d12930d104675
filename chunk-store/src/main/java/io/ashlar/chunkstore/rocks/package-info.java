/**
 * A device on RocksDB: {@link io.ashlar.chunkstore.rocks.RocksDevice} opens its directory and
 * assembles the subpackages, from the bottom up {@code db}, {@code index}, {@code space} and {@code
 * io}.
 */
@NullMarked
package io.ashlar.chunkstore.rocks;

import org.jspecify.annotations.NullMarked;
