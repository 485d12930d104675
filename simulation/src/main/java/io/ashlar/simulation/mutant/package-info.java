/** Deliberate faults, which prove that the simulation detects them: docs/dev/simulation.md. */
@NullMarked
package io.ashlar.simulation.mutant;

import org.jspecify.annotations.NullMarked;
