/** The frames of a connection between nodes. */
@NullMarked
package io.ashlar.replication.transport.frames;

import org.jspecify.annotations.NullMarked;
