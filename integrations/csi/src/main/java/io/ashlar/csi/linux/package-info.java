/** What the node service uses of Linux: programs, sysfs, block devices and mounts. */
@NullMarked
package io.ashlar.csi.linux;

import org.jspecify.annotations.NullMarked;
