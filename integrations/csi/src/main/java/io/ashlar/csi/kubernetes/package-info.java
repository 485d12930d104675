/** The Kubernetes Secrets through which nodes pass their secrets to the controller. */
@NullMarked
package io.ashlar.csi.kubernetes;

import org.jspecify.annotations.NullMarked;
