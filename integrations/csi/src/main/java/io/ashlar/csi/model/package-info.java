/**
 * The values that the controller and node services share. Kubernetes stores ids and publish
 * contexts, so later versions must read today's.
 */
@NullMarked
package io.ashlar.csi.model;

import org.jspecify.annotations.NullMarked;
