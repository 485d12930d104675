/**
 * The primary role: {@link io.ashlar.replication.group.primary.Primary} numbers and commits
 * entries, and {@link io.ashlar.replication.group.primary.Requests} executes owners' requests.
 */
@NullMarked
package io.ashlar.replication.group.primary;

import org.jspecify.annotations.NullMarked;
