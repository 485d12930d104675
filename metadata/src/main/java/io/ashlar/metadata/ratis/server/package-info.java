/** Additions to Ratis's gRPC server and log appenders. */
@NullMarked
package io.ashlar.metadata.ratis.server;

import org.jspecify.annotations.NullMarked;
