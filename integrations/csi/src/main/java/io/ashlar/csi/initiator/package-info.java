/**
 * Turns a mapping into a block device, with the kernel's NVMe/TCP and iSCSI initiators. Start at
 * {@code Initiators}.
 */
@NullMarked
package io.ashlar.csi.initiator;

import org.jspecify.annotations.NullMarked;
