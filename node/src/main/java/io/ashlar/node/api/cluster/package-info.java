/** Handlers for status, nodes, devices, pools, jobs, settings, upgrades and recovery. */
@NullMarked
package io.ashlar.node.api.cluster;

import org.jspecify.annotations.NullMarked;
