/**
 * The messages of the placement-group protocol and their encoding.
 *
 * <pre>
 * type   message           from → to                content
 * 0x0101 Prepare           primary → member         an entry with its data
 * 0x0102 PrepareAck        member → primary         entries up to a sequence number are durable
 * 0x0103 ReconcileRequest  new primary → member     requests a promise and the uncommitted entries
 * 0x0104 ReconcileReply    member → new primary     the promise and those entries
 * 0x0108 Copy              primary → learner        a range's contents, ordered with the entries
 * 0x0109 CopyAck           learner → primary        the copy is durable
 * 0x010A LearnDone         primary → learner        ends the copy phase
 * 0x010B LearnDoneAck      learner → primary        the learner has durably caught up
 * 0x010C CommitNote        primary → member         the commit point
 * 0x010D Fetch             primary → member         requests blocks to repair corrupt ones
 *                          secondary → primary         with id 0: requests a rewrite of corrupt blocks
 * 0x010E FetchReply        member → primary         the blocks
 * 0x010F LearnWait         primary → learner        keepalive
 * 0x0110 ReadLeaseRequest  member → primary         requests a read lease
 * 0x0111 ReadLeaseGrant    primary → member         grants it
 * 0x0112 Recall            primary → member         recalls it
 * 0x0113 Returned          member → primary         confirms the recall
 * 0x0114 PrepareByReference primary → member        an entry whose data is in the member's own request
 * 0x0115 DataMissing       member → primary         that request is gone; the data must be resent
 * 0x0118 Resign            primary → member         ends the term after a device failure
 * 0x0119 ShortReadLeaseGrant primary → member       grants a read lease under the fast timers
 * 0x0120 ListChunks        primary → member         requests a chunk list, for scrub
 * 0x0121 Chunks            member → primary         the list
 * 0x0123 Inspected         member → primary         the hashes, and the corrupt blocks
 * 0x0124 InspectHashes     primary → member         requests the hashes of a range
 * 0x0130 ResumableJoin     process → primary        requests a catch-up; describes the replica
 * 0x0131 ResumableStart    primary → learner        the log, and what the learner lacks of it
 * 0x0201 Heartbeat         any → any                requests a lease
 * 0x0202 HeartbeatReply    any → any                grants it
 * 0x0208 ReadyHeartbeat    any → any                a heartbeat that may request a short lease
 * 0x0211 Probe             any → any                requests a reply on the data lane
 * 0x0212 ProbeReply        any → any                the reply
 * 0x0213 LatencyReport     any → any                latencies; from the leader, the slow components
 * 0x0214 HangReport        any → any                the sender's devices that make no progress
 * 0x0301 GroupRequest      owner → primary          a read, write, compare and write, trim or fence
 * 0x0302 GroupResponse     primary → owner          the result
 * </pre>
 *
 * <p>The types 0x0105 to 0x0107, 0x0122 and 0x0601 are retired, and must not be reused.
 */
@NullMarked
package io.ashlar.replication.wire;

import org.jspecify.annotations.NullMarked;
