/**
 * Schedules, jobs, backups and a mirror, as production code on two simulated clusters. Start at
 * {@code ControlRun}.
 */
@NullMarked
package io.ashlar.simulation.control;

import org.jspecify.annotations.NullMarked;
