/** Socket handling that the front ends share: event loops, listeners and connection limits. */
@NullMarked
package io.ashlar.volume.transport;

import org.jspecify.annotations.NullMarked;
