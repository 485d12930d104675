/**
 * The primary's side of a learner's catch-up. Start at {@link
 * io.ashlar.replication.group.catchup.CatchUp}.
 */
@NullMarked
package io.ashlar.replication.group.catchup;

import org.jspecify.annotations.NullMarked;
