/** The NVMe/TCP transport as a state machine without I/O. Start at {@code TcpConnection}. */
@NullMarked
package io.ashlar.nvme.tcp;

import org.jspecify.annotations.NullMarked;
