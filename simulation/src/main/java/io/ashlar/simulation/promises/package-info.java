/**
 * Checks that what the cluster tells its operator is true ({@link
 * io.ashlar.simulation.promises.TruthCheck}), and that its background work ends ({@link
 * io.ashlar.simulation.promises.EndCheck}), also after more damage than it survives.
 */
@NullMarked
package io.ashlar.simulation.promises;

import org.jspecify.annotations.NullMarked;
