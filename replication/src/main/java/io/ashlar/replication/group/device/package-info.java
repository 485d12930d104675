/**
 * Which local device holds a group's replica, and moves between devices (ADR 33). Start at {@link
 * io.ashlar.replication.group.device.ReplicaMove}.
 */
@NullMarked
package io.ashlar.replication.group.device;

import org.jspecify.annotations.NullMarked;
