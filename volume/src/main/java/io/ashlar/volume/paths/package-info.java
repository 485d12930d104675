/**
 * Node liveness, the path states that hosts see, and failover of volume ownership. Public types are
 * internal to this module.
 */
@NullMarked
package io.ashlar.volume.paths;

import org.jspecify.annotations.NullMarked;
