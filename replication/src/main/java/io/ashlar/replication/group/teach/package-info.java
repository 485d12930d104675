/** How a primary makes members of learners: {@link io.ashlar.replication.group.teach.CatchUp}. */
@NullMarked
package io.ashlar.replication.group.teach;

import org.jspecify.annotations.NullMarked;
