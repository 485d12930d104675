/**
 * The primary role: {@link io.ashlar.replication.group.primary.Primary} is one term, {@link
 * io.ashlar.replication.group.primary.Replicator} numbers and commits its entries, and {@link
 * io.ashlar.replication.group.primary.Requests} executes owners' requests.
 */
@NullMarked
package io.ashlar.replication.group.primary;

import org.jspecify.annotations.NullMarked;
