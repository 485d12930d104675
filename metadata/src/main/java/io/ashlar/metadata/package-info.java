/**
 * A node's part of the control plane: {@link io.ashlar.metadata.MetadataServer} runs a replica of
 * the control state, and the rest of the node reads and changes it through {@link
 * io.ashlar.metadata.MetadataClient}. Subpackages: {@code state} (the data model), {@code command}
 * (the state machine), {@code healing} and {@code planning} (the leader's control loop), {@code
 * wire} (encodings), and {@code submission}, {@code replica}, {@code engine} and {@code ratis} (the
 * path from a command to its outcome).
 */
@NullMarked
package io.ashlar.metadata;

import org.jspecify.annotations.NullMarked;
