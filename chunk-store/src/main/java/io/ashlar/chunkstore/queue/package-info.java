/** I/O scheduling for a device's disk. */
@NullMarked
package io.ashlar.chunkstore.queue;

import org.jspecify.annotations.NullMarked;
