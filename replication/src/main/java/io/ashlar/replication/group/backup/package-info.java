/**
 * The backup and learner roles: following a primary, and serving local reads under a read lease.
 */
@NullMarked
package io.ashlar.replication.group.backup;

import org.jspecify.annotations.NullMarked;
