/** The controller's client of the cluster's API. Start at {@code Cluster}. */
@NullMarked
package io.ashlar.csi.cluster;

import org.jspecify.annotations.NullMarked;
