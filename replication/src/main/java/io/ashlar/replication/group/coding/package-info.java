/**
 * A primary's background work on stripes: encoding, repair, and the deletion of unused fragments.
 */
@NullMarked
package io.ashlar.replication.group.coding;

import org.jspecify.annotations.NullMarked;
