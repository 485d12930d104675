/** QoS limits of volumes and pools. */
@NullMarked
package io.ashlar.volume.owner.qos;

import org.jspecify.annotations.NullMarked;
