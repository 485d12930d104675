/**
 * Verifies health reports ({@link io.ashlar.simulation.promises.TruthCheck}) and the termination of
 * background work ({@link io.ashlar.simulation.promises.EndCheck}), also after data loss.
 */
@NullMarked
package io.ashlar.simulation.promises;

import org.jspecify.annotations.NullMarked;
