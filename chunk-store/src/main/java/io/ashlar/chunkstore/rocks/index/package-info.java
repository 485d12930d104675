/**
 * The block index, the logs of placement groups, and their checkpoints. Start at {@link
 * io.ashlar.chunkstore.rocks.index.BlockIndex}.
 */
@NullMarked
package io.ashlar.chunkstore.rocks.index;

import org.jspecify.annotations.NullMarked;
