/**
 * The CSI driver's commands. {@code controller} manages volumes through the cluster's API, and
 * {@code node} attaches and mounts them. Start at {@code ControllerService} and {@code
 * NodeService}; ADR 42 has the decisions.
 */
@NullMarked
package io.ashlar.csi;

import org.jspecify.annotations.NullMarked;
