/** Creates, resizes, moves, limits and deletes volumes. */
@NullMarked
package io.ashlar.control.volumes;

import org.jspecify.annotations.NullMarked;
