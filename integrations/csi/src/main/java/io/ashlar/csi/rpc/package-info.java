/**
 * What both services need to serve gRPC: sockets, status codes, and the exclusion of concurrent
 * calls.
 */
@NullMarked
package io.ashlar.csi.rpc;

import org.jspecify.annotations.NullMarked;
