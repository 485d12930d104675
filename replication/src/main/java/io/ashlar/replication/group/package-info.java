/**
 * One placement group on one node. {@link io.ashlar.replication.group.PlacementGroup} holds the
 * configuration, determines this process's role, and dispatches messages to {@code primary} or
 * {@code secondary} (which includes learners). A primary also runs {@code catchup} and {@code
 * maintenance}. These depend on {@code blocks} (block access at a primary), {@code replica} (the
 * local log and view), {@code device} (moves between local devices) and {@code shared}
 * (process-wide state and budgets).
 */
@NullMarked
package io.ashlar.replication.group;

import org.jspecify.annotations.NullMarked;
