/** Tests whether the Raft ports of other nodes accept connections. */
@NullMarked
package io.ashlar.metadata.ratis.links;

import org.jspecify.annotations.NullMarked;
