/** Limits the memory of hosts' connections. */
@NullMarked
package io.ashlar.volume.memory;

import org.jspecify.annotations.NullMarked;
