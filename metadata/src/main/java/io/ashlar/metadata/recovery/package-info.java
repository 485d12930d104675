/** Derives the first state of a new generation from a saved state and the surviving disks. */
@NullMarked
package io.ashlar.metadata.recovery;

import org.jspecify.annotations.NullMarked;
