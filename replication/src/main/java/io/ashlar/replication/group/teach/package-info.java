/**
 * The primary's side of a learner's catch-up. Start at {@link
 * io.ashlar.replication.group.teach.CatchUp}.
 */
@NullMarked
package io.ashlar.replication.group.teach;

import org.jspecify.annotations.NullMarked;
