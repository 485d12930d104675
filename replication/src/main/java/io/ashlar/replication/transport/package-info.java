/**
 * The nodes' own protocol over TCP and UCX: numbered streams of checksummed frames
 * (docs/dev/protocol.md, "Streams"), and the event loops that serve as shards.
 *
 * <p>The path of a message: {@code TcpTransport.send}, {@code TransportLane}, {@code
 * OutgoingStream}, {@code SendQueue}, {@code OutgoingConnection}, a {@code Link}; at the receiver
 * {@code FrameReader}, {@code InboundConnection}, {@code MessageFamily.receive}.
 *
 * <h2>Frame</h2>
 *
 * <p>A header of 32 bytes, big-endian, and a body of up to {@link
 * io.ashlar.replication.PeerTransport#BODY_BYTES_MAX} bytes. The header is trusted after its
 * checksum, the body after its own.
 *
 * <pre>
 *  0  magic          4   0x4153484C, "ASHL"
 *  4  version        2   the wire version that a receiver needs for this type
 *  6  type           2   below
 *  8  self-checked   4   bytes at the end of the body with checksums of their own
 * 12  body length    4   bytes
 * 16  sequence       8   0, 1, 2 ... per link and direction; a gap closes it
 * 24  body CRC-32C   4   without the self-checked bytes
 * 28  header CRC-32C 4   over bytes 0 to 27
 * </pre>
 *
 * <p>The header, Hello and HelloRefused keep their layout in all versions, so that nodes of
 * different versions can report why they are incompatible. Hello and HelloAck name the newest
 * version of each end, and a stream carries no message that is newer than its receiver.
 *
 * <h2>Message types</h2>
 *
 * <table>
 * <caption>Types of the transport itself; both lanes</caption>
 * <tr><th>type</th><th>name</th><th>direction</th><th>class</th></tr>
 * <tr><td>1</td><td>Hello</td><td>connecting to accepting process, first frame</td>
 *     <td>{@code Hello}</td></tr>
 * <tr><td>2</td><td>HelloAck</td><td>accepting to connecting process: the stream is established</td>
 *     <td>{@code HelloAck}</td></tr>
 * <tr><td>3</td><td>HelloRefused</td><td>accepting to connecting process, then it closes</td>
 *     <td>{@code HelloRefused}</td></tr>
 * <tr><td>4</td><td>Beat</td><td>both, once a second, no body: a keepalive</td>
 *     <td>{@code Frame#beat}</td></tr>
 * <tr><td>5</td><td>LinkSignal</td><td>both: moves the messages to UCX and back</td>
 *     <td>{@code LinkSignal}</td></tr>
 * <tr><td>6 to 15</td><td>reserved</td><td></td><td></td></tr>
 * <tr><td>16 to 65535</td><td>messages</td><td>connecting to accepting process</td>
 *     <td>the {@link io.ashlar.replication.MessageFamily} that owns the range; each family's
 *     package lists its own</td></tr>
 * </table>
 *
 * <p>A stream carries messages one way only; replies use the peer's own stream. When a peer's
 * stream is new, families are therefore notified as if the stream to it had broken too, since the
 * peer may have dropped replies meanwhile. Its first Beat signals that it can send again.
 */
@NullMarked
package io.ashlar.replication.transport;

import org.jspecify.annotations.NullMarked;
