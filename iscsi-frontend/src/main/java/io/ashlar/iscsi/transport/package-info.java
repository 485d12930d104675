/**
 * The only package that uses sockets: Netty handlers around the state machines of {@code session}.
 */
@NullMarked
package io.ashlar.iscsi.transport;

import org.jspecify.annotations.NullMarked;
