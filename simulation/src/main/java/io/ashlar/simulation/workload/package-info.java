/** The workloads and the fault injection of the simulation. */
@NullMarked
package io.ashlar.simulation.workload;

import org.jspecify.annotations.NullMarked;
