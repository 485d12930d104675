/**
 * Replication of placement groups, and the transport between nodes. A volume's owner uses {@link
 * io.ashlar.replication.BlockGroups}. Other modules send their messages through {@link
 * io.ashlar.replication.PeerTransport}.
 */
@NullMarked
package io.ashlar.replication;

import org.jspecify.annotations.NullMarked;
