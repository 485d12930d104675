/**
 * Leases between processes, which determine when a primary may read locally and when a secondary
 * may take over.
 */
@NullMarked
package io.ashlar.replication.lease;

import org.jspecify.annotations.NullMarked;
