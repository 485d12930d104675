/** Small and unequal disks, and the invariant that background work does not fill them. */
@NullMarked
package io.ashlar.simulation.space;

import org.jspecify.annotations.NullMarked;
