/** The only package that uses sockets: Netty handlers around the state machines of {@code tcp}. */
@NullMarked
package io.ashlar.nvme.transport;

import org.jspecify.annotations.NullMarked;
