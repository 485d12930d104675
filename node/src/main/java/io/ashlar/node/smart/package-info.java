/**
 * The identity and the health of the physical disks, from the SMART reports that a service with
 * root collects. Start at {@link io.ashlar.node.smart.DiskMonitor}.
 */
@NullMarked
package io.ashlar.node.smart;

import org.jspecify.annotations.NullMarked;
