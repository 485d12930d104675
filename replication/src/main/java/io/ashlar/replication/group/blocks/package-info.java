/**
 * Block access at a primary: range locks, repair of corrupt blocks, and reads through a volume's
 * layers. {@link io.ashlar.replication.group.blocks.Lead} is the interface through which background
 * tasks use the primary.
 */
@NullMarked
package io.ashlar.replication.group.blocks;

import org.jspecify.annotations.NullMarked;
