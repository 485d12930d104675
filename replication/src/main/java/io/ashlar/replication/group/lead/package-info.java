/**
 * The primary role: {@link io.ashlar.replication.group.lead.Primary} numbers and commits entries,
 * and {@link io.ashlar.replication.group.lead.Requests} executes owners' requests.
 */
@NullMarked
package io.ashlar.replication.group.lead;

import org.jspecify.annotations.NullMarked;
