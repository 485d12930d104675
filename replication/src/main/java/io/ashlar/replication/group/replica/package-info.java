/**
 * A group's local state: {@link io.ashlar.replication.group.replica.Replica} (log and device),
 * {@link io.ashlar.replication.group.replica.GroupContext} (view), and {@link
 * io.ashlar.replication.group.replica.Proposals} (changes submitted to Raft).
 */
@NullMarked
package io.ashlar.replication.group.replica;

import org.jspecify.annotations.NullMarked;
