/**
 * Minimal iSCSI and NVMe/TCP initiators that generate load, for {@code ashlar bench} and a node's
 * warm-up. Start at {@link io.ashlar.common.load.Initiator}.
 */
@NullMarked
package io.ashlar.common.load;

import org.jspecify.annotations.NullMarked;
