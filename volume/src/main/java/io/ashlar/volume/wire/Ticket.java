package io.ashlar.volume.wire;

import io.ashlar.codegen.Encoded;
import io.ashlar.replication.PeerMessage;

/**
 * The sending process's newest ticket as owner (docs/dev/protocol.md, "Tickets"), which is also its
 * heartbeat.
 *
 * @param tick starts at 1, and increases at least about once a second
 */
@Encoded(type = 0x0500, values = Values.class)
public record Ticket(long tick) implements PeerMessage, TicketCodec {}
