/** The faults of a run, and when they occur. */
@NullMarked
package io.ashlar.simulation.faults;

import org.jspecify.annotations.NullMarked;
