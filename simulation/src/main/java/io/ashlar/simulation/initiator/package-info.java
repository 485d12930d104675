/** A simulated host's paths to the nodes. */
@NullMarked
package io.ashlar.simulation.initiator;

import org.jspecify.annotations.NullMarked;
