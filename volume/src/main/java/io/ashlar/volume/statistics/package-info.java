/** Counts and latencies of I/O. */
@NullMarked
package io.ashlar.volume.statistics;

import org.jspecify.annotations.NullMarked;
