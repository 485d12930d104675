/** Status, nodes, devices, pools, jobs, capacity, settings, upgrades and recovery. */
@NullMarked
package io.ashlar.control.cluster;

import org.jspecify.annotations.NullMarked;
