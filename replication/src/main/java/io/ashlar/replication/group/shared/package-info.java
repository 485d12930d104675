/** Services and budgets that all groups of a process share. */
@NullMarked
package io.ashlar.replication.group.shared;

import org.jspecify.annotations.NullMarked;
