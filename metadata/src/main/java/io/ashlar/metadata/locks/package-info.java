/** Locked snapshots and the cluster lock (docs/security.md, "Locks"). */
@NullMarked
package io.ashlar.metadata.locks;

import org.jspecify.annotations.NullMarked;
