/** Handlers that create, resize, move, limit and delete volumes. */
@NullMarked
package io.ashlar.node.api.volumes;

import org.jspecify.annotations.NullMarked;
