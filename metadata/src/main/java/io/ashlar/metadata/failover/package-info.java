/** The failover timers, and how a process chooses between them. */
@NullMarked
package io.ashlar.metadata.failover;

import org.jspecify.annotations.NullMarked;
