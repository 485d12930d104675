/**
 * The placement groups and devices of one process. Start at {@link
 * io.ashlar.replication.local.LocalGroups}; each shard's part of it is a {@link
 * io.ashlar.replication.local.ShardGroups}.
 */
@NullMarked
package io.ashlar.replication.local;

import org.jspecify.annotations.NullMarked;
