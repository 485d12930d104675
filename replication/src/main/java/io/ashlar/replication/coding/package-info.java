/** Reed-Solomon codes, stripes and their maps, and the placement of fragments. It does no I/O. */
@NullMarked
package io.ashlar.replication.coding;

import org.jspecify.annotations.NullMarked;
