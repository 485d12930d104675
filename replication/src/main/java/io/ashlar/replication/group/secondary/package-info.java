/**
 * The secondary and learner roles: following a primary, and serving local reads under a read lease.
 */
@NullMarked
package io.ashlar.replication.group.secondary;

import org.jspecify.annotations.NullMarked;
