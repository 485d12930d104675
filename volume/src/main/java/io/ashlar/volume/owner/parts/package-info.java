/** The parts of commands at their owner, and their order. */
@NullMarked
package io.ashlar.volume.owner.parts;

import org.jspecify.annotations.NullMarked;
