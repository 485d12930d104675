/**
 * A node's background services: the snapshot scheduler, the stall watchdog, the key file, the
 * metadata reserve, socket limits and the import host.
 */
@NullMarked
package io.ashlar.node.services;

import org.jspecify.annotations.NullMarked;
