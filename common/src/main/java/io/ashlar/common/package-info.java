/**
 * Shared by all modules: ids, sizes, checksums, time, randomness and shards. It has no storage
 * logic.
 */
@NullMarked
package io.ashlar.common;

import org.jspecify.annotations.NullMarked;
