/** Chooses the runs of a test. */
@NullMarked
package io.ashlar.simulation.seeds;

import org.jspecify.annotations.NullMarked;
