/** A primary's background tasks: scrub, space reclamation, flattening and pool moves. */
@NullMarked
package io.ashlar.replication.group.upkeep;

import org.jspecify.annotations.NullMarked;
