/**
 * A node's data disks: matching directories to devices, opening and replacing them, and their usage
 * history.
 */
@NullMarked
package io.ashlar.node.devices;

import org.jspecify.annotations.NullMarked;
