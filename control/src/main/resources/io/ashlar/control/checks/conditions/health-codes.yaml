# What each health code means. HealthCode has the severities, and reads the effects from here: they are plain text, and
# part of every condition. The other parts are Markdown, with links relative to docs/.
#
# docs/health-codes.md is generated from this file: bin/test HealthCodesPageTest -Dashlar.write=true

BACKGROUND_WRITES_STOPPED:
  cause: A device has only its [headroom](disks.md#free-a-full-disk) left, which is kept for hosts' writes.
  effect: Rebuilds, moves, restores, encoding and decoding that need the device wait.
  remedy: >-
    [Free space or add disks](troubleshooting.md#the-pool-is-full).
  confirm: The jobs in `ashlar job list` advance again.

BACKUP_FAILED:
  cause: >-
    A node cannot write its [state export](recovery.md#state-exports) to a data disk. Volume backups are not
    affected.
  effect: A recovery from this disk would start from an older control state.
  remedy: Free space on that disk, or correct the owner and mode of its directory `control-state`.
  confirm: That directory has a new file; the node retries by itself.

BACKUP_LOCKS_EXPIRED:
  cause: >-
    A repository's [object locks](backups.md#immutable-backups) have expired, because no backup has extended them.
  effect: Anyone with the repository's credentials can destroy its backups.
  remedy: >-
    Run `ashlar backup run POLICY --wait`. Then back up more often, or give the repository a longer `--object-lock`.
  confirm: >-
    `ashlar backup list REPOSITORY` has a new backup.

BLOCKS_LOST:
  cause: >-
    A read, scrub or rebuild found blocks with no intact copy, or with copies that differ without a majority
    (`REPLICAS_INCONSISTENT`). The message has their byte ranges.
  effect: Until these blocks are written again, reads of them fail, or may return old data if their copies differ.
  remedy: >-
    First bring back any missing disks. Otherwise [restore a backup](backups.md#restore), or overwrite or discard the
    unreadable blocks and delete the snapshots that have them. **A range may include intact blocks,** so [find the
    failing ones](erasure-coding.md#lost-data) first.
  confirm: After `ashlar scrub start --deep` has ended, `ashlar scrub status` lists no lost blocks.

CA_NOT_YET_VALID:
  cause: >-
    The CA's validity starts in the future: the node's clock is behind, or the CA was created with a wrong clock.
  effect: Browsers, curl, Prometheus and Ansible refuse the nodes' certificates.
  remedy: Correct the node's clock. If it is right, [replace the CA](security.md#secure-a-cluster-or-replace-its-ca).
  confirm: >-
    `curl --cacert ca.crt` accepts the node's certificate.

CERTIFICATE_EXPIRING:
  cause: >-
    A node's [certificate](security.md#node-certificates) is in the last quarter of its lifetime, so its renewal has
    failed.
  effect: Nodes and clients refuse an expired certificate.
  remedy: The node's log has the reason. A server renews when it restarts; a witness must reach a server's API port.
  confirm: The metric `ashlar_certificate_expiry_timestamp_seconds` has a later time.

CHANGE_DELAYED:
  cause: The [cluster lock](security.md#locks) delays a change that weakens protection. It cannot be muted.
  effect: Once the change takes effect, the data is less protected against deletion.
  remedy: >-
    If it is intended, wait. Otherwise revoke the token that `ashlar audit` names, run `ashlar lock cancel ID`, and see
    [After an attack](security.md#after-an-attack).
  confirm: >-
    `ashlar lock show` lists no delayed change.

CLOCK_SKEW:
  cause: A node's clock is more than 10 s from the median of all nodes.
  effect: Schedules, token expiry, certificates and the audit log use a wrong time.
  remedy: Synchronize it with NTP.
  confirm: >-
    `timedatectl` on the node says that its clock is synchronized.

CLUSTER_OPEN:
  cause: >-
    The cluster has no TLS and no authentication. It is not reported with `security: none` on loopback.
  effect: Nothing authenticates API clients or other nodes.
  remedy: >-
    [Secure the cluster](security.md#secure-a-cluster-or-replace-its-ca), which restarts all nodes.
  confirm: The API answers only over HTTPS, and asks for a token.

CONNECTIONS_REFUSED:
  cause: In the last hour, a node refused a connection because of a limit.
  effect: Hosts or nodes may lack paths to this node.
  remedy: >-
    Look for a client with too many connections in the node's log and in `ashlar host paths`, and check the limit on
    [open files](install.md#open-files).
  confirm: Hosts have all their paths. The condition ends an hour after the last refusal.

CORRUPTED_IN_TRANSIT:
  cause: In the last hour, a checksum failed in memory or on the network.
  effect: The damaged data was rejected; the commands failed.
  remedy: Test the memory and the network cards of the node, its peers and the hosts. The node's log has each event.
  confirm: The condition ends an hour after the last event.

DEVICE_FAILED:
  cause: A device had an I/O error and was taken out, or its disk was not mounted when the node started.
  effect: Its replicas are rebuilt on other devices, if there are any.
  remedy: >-
    If the disk is only unmounted, mount it and [restart the node](operations.md#stop-or-restart-a-node). Otherwise
    [replace it](disks.md#replace-a-failed-disk). **Do not erase it or use `--force`** while the condition says that it
    may have the [last copy](recovery.md#a-failed-disk-has-the-last-copy).
  confirm: >-
    `ashlar node show NODE` lists each device as `ok`, and `ashlar status` shows 0 degraded groups.

DEVICE_FOREIGN:
  cause: >-
    A device's data may have diverged from the cluster's: it was absent during a recovery, or a voter was restored from
    an image.
  effect: Its node does not open it. It may have newer data than the hosts see.
  remedy: >-
    [Choose a side](recovery.md#two-histories). To keep the cluster's, run `ashlar device replace NODE --wipe`, which
    **deletes the device's data**.
  confirm: >-
    `ashlar node show NODE` lists each device as `ok`.

DEVICE_FULL:
  cause: A device, or the disk with its index, has only its reserve left.
  effect: Writes to its placement groups fail, and background work waits.
  remedy: >-
    Free space or add disks, as in [The pool is full](troubleshooting.md#the-pool-is-full). **Delete nothing in a data
    directory.**
  confirm: >-
    `ashlar node show NODE` no longer lists the device as `full`. Writes resume by themselves.

DEVICE_HUNG:
  cause: A read or write has made [no progress](dev/protocol.md#hung-devices) for 1 s, or 5 s on an HDD.
  effect: Primaries move off the device. Writes skip its replicas unless their placement groups need them.
  remedy: >-
    Check `dmesg`, the cable and the controller. If the disk stays hung, [take it out of
    service](disks.md#take-a-slow-or-hung-disk-out-of-service).
  confirm: The condition ends once the disk has worked for a while, and `ashlar status` then shows 0 degraded groups.

DEVICE_NEARLY_FULL:
  cause: A device has reached `deviceNearlyFullPercent`, 85 % by default.
  effect: Writes will fail when it is full.
  remedy: >-
    [Free space or add disks](troubleshooting.md#the-pool-is-full).
  confirm: >-
    `ashlar node show NODE` lists the device as `ok`.

DEVICE_SLOW:
  cause: Writes to a device take [far longer](dev/protocol.md#slow-components) than those to the others of its class.
  effect: Primaries move off the device. Writes skip its replicas unless their placement groups need them.
  remedy: >-
    Check `dmesg`, the disk's SMART data in `ashlar node show NODE`, and whether another program uses the disk. If it
    stays slow, [drain and replace it](disks.md#take-a-slow-or-hung-disk-out-of-service).
  confirm: The condition ends once the disk has been fast for the time shown in `ashlar health`.

DIRECTORY_EXPOSED:
  cause: All users of a node can access its metadata directory or a data directory.
  effect: Local users may be able to read volume data or the control state.
  remedy: Run `chmod o-rwx` on each directory that the message names.
  confirm: >-
    `ls -ld` shows no permissions for others.

DISK_FAILING:
  cause: A disk's SMART report [predicts its failure](monitoring.md#verdicts).
  effect: When it fails, its data has fewer replicas until they are rebuilt.
  remedy: >-
    Run `ashlar device drain NODE DEVICE`, and [replace the disk](disks.md#take-out-a-disk-that-works) once `ashlar node
    show NODE` says `drained`. A node's [only disk](disks.md#swap-a-nodes-only-disk) is swapped without a drain.
  confirm: >-
    `ashlar node show NODE` lists the new disk's serial number.

DISK_HOT:
  cause: >-
    A disk has reached its own temperature limit, or warns of its temperature. An ATA or SCSI disk without a limit
    counts from 70 °C.
  effect: It may slow down, and wears out sooner.
  remedy: Check the server's fans and airflow.
  confirm: >-
    `ashlar node show NODE` has a lower temperature after the next report, within ten minutes.

DISK_WORN:
  cause: A disk works, but has had media errors or is [worn](monitoring.md#verdicts).
  effect: It is more likely to fail than other disks.
  remedy: >-
    Mute the condition as long as the value does not get worse. Otherwise [drain and replace the
    disk](disks.md#take-out-a-disk-that-works).
  confirm: >-
    `ashlar node show NODE` lists the new disk's serial number.

DRAIN_BLOCKED:
  cause: >-
    The other nodes cannot take a draining node's replicas. Or a draining device's replicas cannot move, because its
    node's other devices are full, slow or failing. Or an [automatic drain](monitoring.md#automatic-drains) cannot
    start.
  effect: The node or device cannot be emptied or removed.
  remedy: >-
    Add the node, disk or space that the message asks for. Or end the drain with `ashlar node uncordon NODE` or `ashlar
    device uncordon NODE DEVICE`.
  confirm: >-
    `ashlar node show NODE` shows a falling number of replicas.

ENCODING_BLOCKED:
  cause: A pool's code has too few failure domains with active nodes and free space, or decoding waits for free space.
  effect: No data is encoded or decoded, and lost fragments may stay missing.
  remedy: >-
    Start, uncordon or add nodes, or [free space](troubleshooting.md#the-pool-is-full). Or choose a [narrower
    code](erasure-coding.md#choosing-a-code) with `ashlar pool set POOL --code CODE`.
  confirm: The encoded bytes in `ashlar capacity` change again.

ERRORS_LOGGED:
  cause: In the last hour, a node logged an error that has no code of its own.
  effect: None, unless another condition says so.
  remedy: >-
    Read the [node's log](troubleshooting.md#logs). If the error is unexplained, report it with `ashlar support-bundle`.
  confirm: The condition ends an hour after the last error.

FRAGMENTS_DEGRADED:
  cause: Fragments of encoded data are on nodes or disks that are down, or are damaged and could not be replaced.
  effect: Erasure-coded data is available, with less redundancy and slower reads.
  remedy: >-
    Bring those back, or wait for the [rebuild](erasure-coding.md#failures), which needs free space and a spare failure
    domain.
  confirm: >-
    `ashlar pool show POOL` no longer says that groups have yet to adapt their stripes.

FRAGMENTS_UNAVAILABLE:
  cause: >-
    More failure domains are missing than a pool's [erasure code](erasure-coding.md#failures) survives, or damaged
    blocks of a volume need a node that is down.
  effect: Reads of some erasure-coded data wait, and then fail.
  remedy: >-
    Bring back the missing nodes or disks, and **erase none**. For a node that is lost for good, `ashlar node remove
    NODE --accept-data-loss` **gives up the data** that needs it.
  confirm: >-
    `ashlar health` says how many more failures the pool survives.

FRAGMENTS_UNVERIFIED:
  cause: >-
    A node has started after a crash or on another disk image, and its fragments are [being
    verified](erasure-coding.md#failures).
  effect: They do not count as redundancy until they are verified.
  remedy: Wait. Stop a node only if `ashlar node ok-to-stop NODE` agrees.
  confirm: The number of groups in the message falls to 0.

GROUPS_DEGRADED:
  cause: Replicas are out of sync, because a node or disk is missing, slow, or still catching up.
  effect: Volumes are available, with fewer replicas than the pool asks for.
  remedy: >-
    Repair the condition that it follows from, and wait for the [catch-up](operations.md#catch-up). Stop another node
    only if `ashlar node ok-to-stop NODE` agrees.
  confirm: >-
    `ashlar status` shows the bytes left to copy, and then 0 degraded groups.

GROUPS_UNAVAILABLE:
  cause: Placement groups lack a primary, or have too few replicas in sync to write. A failover raises it for seconds.
  effect: I/O to these placement groups waits, and then fails.
  remedy: >-
    `ashlar status` gives the reasons. Start the nodes that are down, and mount the missing disks. **Erase or replace no
    disk:** it may have the last copy. If they are lost for good, see [recovery](recovery.md).
  confirm: >-
    `ashlar status` shows 0 unavailable groups.

HOST_KEPT_OUT:
  cause: >-
    A failover or a driver has given a volume back to a host that may have a [stale view](hosts.md#stale-views) of it.
  effect: The host does not see the volume, although it is mapped.
  remedy: >-
    [Remove the host's old device](hosts.md#cleaning-up-a-host). A connected host sees the volume about 30 s later. If
    the cluster cannot detect the removal, as after a crash of QEMU, repeat the mapping with `--assume-detached`.
  confirm: >-
    The host finds the volume in a rescan.

HOST_PATHS_LOST:
  cause: >-
    A connected host has had [no path](monitoring.md#lost-paths) for a minute to a node that it used before, although
    that node accepts logins.
  effect: The host's I/O may be slower, and stops if its other paths fail.
  remedy: >-
    On the host, repeat `iscsiadm -m node --login` or [`nvme connect-all`](hosts.md#nvme) with its options, and check
    its network and secrets. If it uses fewer nodes on purpose, mute the condition for 7 days.
  confirm: >-
    `ashlar host paths` lists a path from the host to each of its nodes.

INDEX_DISK_NEARLY_FULL:
  cause: >-
    An SSD with [other disks' indexes](layouts.md#an-hdds-index-and-journal-on-an-ssd) has reached
    `deviceNearlyFullPercent`, or has less than `deviceReserveBytes` free.
  effect: All devices with an index there refuse writes when it is full.
  remedy: >-
    Delete other programs' files there, or move some indexes to another disk with `indexDirectories`. **Delete no
    index:** its device's data would be lost.
  confirm: >-
    `df` shows the SSD below both limits.

IN_SYNC_MIN_LOW:
  cause: A pool has `--in-sync-min 1`, although it has enough replicas for a higher minimum.
  effect: While the other replicas are down, new writes have one copy, and are lost if its disk fails.
  remedy: Once a second replica is in sync, run `ashlar pool set POOL --in-sync-min 2`.
  confirm: >-
    `ashlar pool list` shows the higher minimum.

JOB_FAILED:
  cause: A volume's job failed in the last day, and was not started again.
  effect: The operation is incomplete.
  remedy: Correct what the message names, and repeat the command that started the job.
  confirm: >-
    `ashlar job list` shows the new job.

JOB_WAITING:
  cause: A job is paused, or waits for what the message names.
  effect: The job makes no progress.
  remedy: Run `ashlar job resume ID`, or remove the cause.
  confirm: The job advances in `ashlar job list`.

KEY_FILE_INVALID:
  cause: A node cannot read its [key file](install.md#cluster-keys), or other users can.
  effect: The node cannot use new cluster keys, and has none after a restart.
  remedy: >-
    Correct the file's owner and mode (600), or copy another server's file in its place. Do not restart the node before
    that.
  confirm: >-
    `ashlar key list` shows the same keys on every server.

KEY_MISSING:
  cause: A node lacks a [cluster key](install.md#cluster-keys) with which volumes or secrets are encrypted.
  effect: The node cannot read what is encrypted with this key.
  remedy: Copy the key's line into its key file, from another node or from your backup. A new key cannot replace it.
  confirm: >-
    `ashlar key list` shows the key on every server.

LAST_REPLICA:
  cause: Placement groups accept writes with only one replica in sync, as when one of two servers is down.
  effect: New writes have only one copy. The data is lost if that disk fails, and unavailable if that node stops.
  remedy: >-
    Bring back the missing node or disk, or [replace the server](layout-procedures.md#a-server-is-replaced). **Stop no
    other node** until the catch-up is complete.
  confirm: >-
    `ashlar status` shows 0 degraded groups.

LAYOUT_UNSAFE:
  cause: >-
    A pool's settings, its disks or the voters do not fit the [layout](layouts.md). For example, one site has half of
    the voters.
  effect: The cluster would not survive a server or site failure that its layout should tolerate.
  remedy: >-
    For a pool, the message has the change, such as `ashlar pool set POOL --sites A,B`. For the voters, keep a witness
    and servers of both sites up and active; the votes then move by themselves.
  confirm: >-
    `ashlar pool list` shows that all groups have moved, and `ashlar status` shows the expected voters.

LINK_LOST:
  cause: >-
    Traffic between two nodes is lost, in one or both directions, while others reach both. Or heartbeats pass and data
    does not.
  effect: The volumes and placement groups of one of the two nodes move to other nodes.
  remedy: >-
    Check the cables, routes and firewalls between them, for all [ports](install.md#ports). If only large frames are
    lost, give both nodes and the switch the same [MTU](transport.md#mtu).
  confirm: >-
    `ashlar node show NODE` lists a link to each other server.

LINK_SLOW:
  cause: Round trips between two nodes take [far longer](dev/protocol.md#slow-components) than those between the others.
  effect: Other nodes take over from one of the two as volume owners and primaries.
  remedy: Check the network between them for loss and congestion.
  confirm: The condition ends once the link has been fast for the time shown in `ashlar health`.

LOCK_RELEASE_REQUESTED:
  cause: Root on a node has voted to [end locks early](security.md#ending-locks-early). It cannot be muted.
  effect: >-
    The locks are released once root has run 'ashlar lock release' on a majority of the servers, or on half of them and
    a witness.
  remedy: >-
    If nobody intended it, that server is compromised: disconnect it, and see [After an
    attack](security.md#after-an-attack).
  confirm: The vote expires after an hour, and `ashlar snapshot list` still shows the locks.

METADATA_DISK_LOW:
  cause: The file system of a metadata directory has less than 128 MiB free.
  effect: The node stops if it cannot write its Raft log.
  remedy: >-
    Free space on it. The subdirectory `history` has only the console's charts, and can be deleted. **Do not delete the
    Raft log.**
  confirm: >-
    `df` shows more than 128 MiB free for that directory.

METADATA_SNAPSHOT_FAILED:
  cause: >-
    A node's new [snapshot of the control state](limits.md#snapshots-of-the-control-state) failed its verification.
    This is a bug.
  effect: Its Raft log grows, starts take longer, and its state exports may be unusable.
  remedy: Report it with `ashlar support-bundle`. Until it is fixed, keep free space in the metadata directories.
  confirm: The condition ends with the node's next good snapshot.

MIRROR_FAILED:
  cause: A mirror's steps have failed for 10 s, here or on the peer. They are retried.
  effect: The copies fall behind until a retry succeeds.
  remedy: >-
    Correct what the message names, such as an unreachable peer, a revoked token or a full destination; see
    [Operation](mirroring.md#operation).
  confirm: >-
    `ashlar mirror sync MIRROR` succeeds on the source.

MIRROR_INCOMPLETE:
  cause: >-
    A snapshot could not be received, a volume had no complete copy at a failover, or the copy of a volume that was
    taken out remains.
  effect: This data is on only one of the two clusters.
  remedy: >-
    For a snapshot, correct what the message names, such as a quota. For a volume, [fail back](mirroring.md#failback),
    or take it out of the mirror. Delete, rename or map a remaining copy.
  confirm: >-
    `ashlar mirror status MIRROR` has no warning on either cluster. A snapshot is retried after ten minutes or more.

MIRROR_LAGGING:
  cause: A mirror's recovery point is older than its RPO, it has had none for that long, or it is paused.
  effect: A forced failover would lose more writes than the RPO allows.
  remedy: >-
    If it is paused, run `ashlar mirror resume MIRROR`. Otherwise check the link and the clocks, or [raise its rate
    limit or its RPO](mirroring.md#operation).
  confirm: >-
    `ashlar mirror status` shows a lag below the RPO.

MIRROR_MISMATCH:
  cause: A verification has found that a copy differs from its source. A promotion does not clear this.
  effect: A failover would give hosts wrong data.
  remedy: >-
    Run `ashlar mirror resync MIRROR` on the cluster with the copy. If that was
    [promoted](mirroring.md#warnings-of-a-forced-failover), this **replaces what hosts have written since**; to keep
    that, check the data and run `ashlar mirror accept MIRROR`.
  confirm: >-
    `ashlar mirror verify MIRROR` succeeds.

MIRROR_NAMES_DIFFER:
  cause: A volume and its copy have [different names](mirroring.md#what-is-mirrored), which the mirror cannot correct.
  effect: After a failover, a volume name would refer to a different volume, or to none.
  remedy: >-
    On the destination, rename the unrelated volume that has the name, and check the project and its quotas.
  confirm: After the next point, `ashlar volume list` has the same names on both clusters.

MIRROR_NO_BACKUP:
  cause: A mirrored volume is in a backup policy only on the destination, where the policy does not back it up.
  effect: Neither cluster backs up these volumes.
  remedy: Add it to a [policy](backups.md#policies) on the source, or take it out of the one on the destination.
  confirm: >-
    `ashlar backup status` on the source shows a backup by that policy.

MIRROR_SPLIT_BRAIN:
  cause: Both clusters have writes that the other lacks, as after a forced failover.
  effect: Nothing is mirrored, and hosts may be writing on both clusters.
  remedy: >-
    Decide which cluster's data to keep, and stop the hosts of the other. On that other one, `ashlar mirror resync
    MIRROR` **replaces its data**, and keeps the former as snapshots; see [Failback](mirroring.md#failback).
  confirm: >-
    `ashlar mirror status` shows one source and one destination.

NEWER_DATA_KEPT:
  cause: A node has acknowledged writes that the cluster lacks, because another node was restored from an image.
  effect: Hosts may have read stale data, and their new writes are based on it.
  remedy: >-
    Stop the hosts' I/O. Then [choose which side to keep](recovery.md#two-histories). **The other
    side's writes are lost,** so export them first.
  confirm: >-
    `ashlar status` shows all nodes up, and 0 degraded groups.

NODE_DOWN:
  cause: >-
    A node's API does not answer. If the message says that it answers heartbeats, it still serves its placement groups.
  effect: Hosts lose their paths to it, and its replicas fall behind.
  remedy: >-
    Run `systemctl start ashlar` on it; see [A node does not start](troubleshooting.md#a-node-does-not-start). If it
    answers heartbeats, check the firewall for its API port. If it is lost,
    [reinstall or remove it](operations.md#a-node-is-down).
  confirm: >-
    `ashlar status` shows the node up, and after its catch-up 0 degraded groups.

NODE_FLAPPING:
  cause: A node has [failed again](dev/protocol.md#flapping-nodes) soon after its return.
  effect: >-
    The node is not chosen as a volume owner or primary. Its replicas stay out of sync unless their placement groups
    need them.
  remedy: Look for restarts and pauses in its log and in `journalctl -u ashlar`, and check its network.
  confirm: The condition ends after at most 24 s without a failure, and `ashlar events` shows no new one.

NODE_IN_MAINTENANCE:
  cause: An administrator or a playbook has begun the node's [maintenance](operations.md#stop-or-restart-a-node).
  effect: The node counts as stopped. Its replicas are not rebuilt, and the conditions that its stop explains are muted.
  remedy: Run `ashlar node maintenance end NODE` when the work is done.
  confirm: The command says that the maintenance has ended.

NODE_NOT_STARTED:
  cause: A node has joined a secure cluster, but has never started.
  effect: An unused machine holds valid credentials for the cluster.
  remedy: Start it, or revoke its key with `ashlar node remove NODE`. `ashlar audit` shows who let it join.
  confirm: >-
    `ashlar node list` shows it up. After a removal, the condition ends at once.

NODE_OUT_OF_TOUCH:
  cause: A node answers, but has no contact with the Raft leader.
  effect: The node receives no configuration changes, and cannot take over from a failed node.
  remedy: >-
    Open the Raft address in the message, [port 7462](install.md#ports) by default, between this node and the others.
  confirm: >-
    `ashlar node list` shows it as `up`, not `out of touch`.

NODE_SLOW:
  cause: Round trips to a node take [far longer](dev/protocol.md#slow-components) than those between the others.
  effect: >-
    Other nodes take over as volume owners and primaries. Writes skip its replicas unless their placement groups need
    them.
  remedy: Check its CPU load, swapping, garbage collection and network.
  confirm: The condition ends once the node has been fast for the time shown in `ashlar health`.

NODE_STALLED:
  cause: A thread of the node has made no progress for 5 s, or its view of the control state stays behind the cluster's.
  effect: Other nodes take over its volumes and placement groups.
  remedy: >-
    Check the disk of its metadata directory, and that the others reach its Raft port. Its log has a thread dump. If it
    lasts, save `ashlar support-bundle`, and [restart the node](operations.md#stop-or-restart-a-node).
  confirm: >-
    `ashlar status` shows the node with primaries again.

NODE_STANDBY:
  cause: >-
    A node must not take part in Raft: its log is lost or belongs to another history, it waits for a leader to rejoin,
    or it has stopped for a recovery.
  effect: The node serves no hosts, and its devices are closed. Its status shows the state from its disks.
  remedy: >-
    Follow the condition's remedy, or look the case up in [Recovery](recovery.md).
  confirm: >-
    `ashlar status` shows the node as up.

NODE_WARMING_UP:
  cause: A node that has just started [warms up](install.md#warm-up) before it joins its placement groups.
  effect: Its replicas stay out of sync during the warm-up, unless a placement group needs them.
  remedy: Wait for at most `warmUpSeconds`, and stop no other node meanwhile.
  confirm: >-
    `ashlar status` shows 0 degraded groups.

NOTIFICATION_FAILED:
  cause: >-
    The last message to a channel [did not reach](monitoring.md#failed-deliveries) all its recipients, or a heartbeat
    fails.
  effect: Notifications through this channel may not arrive.
  remedy: >-
    Correct what the message names. Every server must reach the destination; `ashlar notify set` changes its address or
    login.
  confirm: >-
    `ashlar notify test CHANNEL` succeeds, which ends the condition.

NOT_FOUNDED:
  cause: A new cluster has no pool yet, because it waits for nodes.
  effect: No volume can be created.
  remedy: >-
    [Start all of its voters](install.md#without-ansible). The first node's log says what it waits for.
  confirm: >-
    `ashlar pool list` shows the pool `default`.

NO_QUORUM:
  cause: >-
    The node that was asked has no contact with a Raft leader: most voters are down, or the node is cut off.
  effect: This node cannot make configuration changes or fail over, and the status that it reports may be stale.
  remedy: >-
    Ask another node with `--api`. Start the voters that are down, or repair the network between them. Only if they will
    never return, [recover the cluster](recovery.md#a-majority-of-the-voters-is-lost), which can lose data.
  confirm: >-
    `ashlar status` names a leader.

NVME_IDS_EXHAUSTED:
  cause: A node is configured for NVMe, and 63 others hold all controller ids.
  effect: Hosts cannot connect to this node by NVMe/TCP.
  remedy: >-
    Remove the NVMe addresses from its [configuration](install.md#configuration) and
    [restart it](operations.md#stop-or-restart-a-node), or remove another node.
  confirm: The condition ends when the node has controller ids, or no NVMe address.

OPEN_FILES_LOW:
  cause: The node's limit on [open files](install.md#open-files) is too low for the full number of connections.
  effect: The node accepts fewer connections than it could.
  remedy: >-
    Set `LimitNOFILE=65536` in the systemd unit, or `ulimit -n 65536`, and
    [restart the node](operations.md#stop-or-restart-a-node).
  confirm: The node starts without a warning about open files in its log.

PROJECT_LOCKS_UNLIMITED:
  cause: >-
    A project with a capacity quota has locked snapshots, and lacks one of the two [quotas](projects.md#quotas) that
    limit them.
  effect: The project can fill its pools with snapshots that no administrator can delete.
  remedy: Run `ashlar project set PROJECT --snapshot-capacity SIZE --lock-max TIME`.
  confirm: >-
    `ashlar project show PROJECT` has both quotas.

QUORUM_AT_RISK:
  cause: >-
    Exactly a majority of the voters is up, or two servers lack a witness. The subject is the missing voter,
    or else `cluster`.
  effect: If one more voter fails, quorum is lost, and with it configuration changes and failover.
  remedy: >-
    Keep the other voters running. Bring the missing one back, or move its vote and replicas to a spare node with
    `ashlar node rebuild NODE`. Give two servers a [witness](layouts.md#a-witness).
  confirm: >-
    `ashlar node list` shows at least three voters, all up.

READS_FAILED:
  cause: In the last hour, a read or a catch-up found no intact replica of a block.
  effect: Hosts get read errors for blocks that are damaged on all replicas.
  remedy: Find the blocks with `ashlar scrub start --deep`, and go on as for [`BLOCKS_LOST`](#blocks_lost).
  confirm: The condition ends an hour after the last failed read.

RECOVERY_OPEN:
  cause: A recovery is not finished.
  effect: No space is freed, the trash is kept, and schedules and backups pause.
  remedy: >-
    [Check and release the volumes](recovery.md#volumes-are-held). Then run `ashlar recovery finish`, which **deletes
    the chunks that belong to no volume**.
  confirm: >-
    `ashlar recovery show` has no open recovery.

REPLICAS_INCONSISTENT:
  cause: >-
    A scrub found replicas that differ, although their checksums are right. It has repaired them from the majority.
    Without a majority, as with two replicas, it has changed none, and the message lists the blocks. A disk
    lost or misplaced a write, or a replica
    [caught up with old data](dev/protocol.md#change-records-of-format-version-5).
  effect: >-
    Reads may have been wrong, and those of listed blocks still may be. Drains of their nodes wait, as do moves and flattens
    of their volumes. A replica that is rebuilt or catches up may get the wrong copy; the blocks then stay listed.
    Before format version 6 nothing waits, so do not drain nodes or move volumes until you have restored the blocks.
  remedy: >-
    Save the logs with `ashlar support-bundle`. If blocks are listed, [restore a backup](backups.md#restore) and purge
    the old volume, or overwrite them and delete the snapshots that have them. Afterwards [replace the
    disk](disks.md#take-out-a-disk-that-works) that differed, unless a catch-up was the cause.
    [Restart the node](operations.md#stop-or-restart-a-node) that the condition names, to clear its count.
  confirm: >-
    When `ashlar job list` shows no running scrub, run `ashlar scrub start --deep` with all nodes up. Only such a scrub
    clears the list.

RESTORE_STALLED:
  cause: A node cannot read the backup or image from which a volume is [filled](backups.md#while-a-volume-fills).
  effect: Reads of blocks that are not copied yet wait, and then fail.
  remedy: >-
    Make the repository reachable again; `ashlar backup repository check REPOSITORY` tests each node's access. For a live
    import, serve the same image under the same name. If that image was written to, the volume may have mixed data: save
    what hosts have written to it, delete it, and import it again. If the message names a damaged range, its data is
    lost: overwrite or discard it from a host.
  confirm: >-
    `ashlar backup status` shows the copy advancing.

RESTORE_UNPINNED:
  cause: A node cannot write the [pin](backups.md#restore) of a backup from which a volume is filled.
  effect: The cluster that has made the backup may prune it. Blocks that are not copied by then are lost.
  remedy: >-
    Run `ashlar backup repository add` again with credentials that may write. Otherwise make sure that no cluster prunes
    the backup until the volume is filled.
  confirm: >-
    `ashlar backup repository check REPOSITORY` succeeds on all nodes, or `ashlar backup status` no longer lists the volume.

SCHEDULE_EMPTY:
  cause: All volumes of a schedule are deleted, or in the trash.
  effect: It takes no snapshots.
  remedy: Restore them, add others with `ashlar snapshot schedule set NAME --add VOLUME`, or delete the schedule.
  confirm: >-
    `ashlar snapshot schedule list` shows volumes for each schedule.

SCHEDULE_LATE:
  cause: A scheduled snapshot is more than a minute overdue. It cannot be muted under the cluster lock.
  effect: The newest snapshots are older than the schedule promises.
  remedy: Resolve the other conditions. If there are none, the Raft leader's log says why.
  confirm: >-
    `ashlar snapshot list` has the schedule's new snapshots.

SCHEDULE_SKIPS_VOLUME:
  cause: >-
    The volume is being imported or restored, or has [taken the name](volume-settings.md#schedules-and-policies) of a
    scheduled one, or only its mirror's destination has a schedule for it. It cannot be muted under the cluster lock.
  effect: The volume gets no scheduled snapshots or backups.
  remedy: >-
    Let the import or restore finish. Otherwise add the volume with `ashlar snapshot schedule set NAME --add VOLUME`, for a
    mirror on its source.
  confirm: >-
    `ashlar snapshot list` has a snapshot of the volume after the next run.

SCRUB_OVERDUE:
  cause: A placement group has had no deep scrub for ten days.
  effect: Damaged replicas may go unnoticed until no intact one is left.
  remedy: See why passes end early with `ashlar scrub status`, and run `ashlar scrub start --deep`.
  confirm: >-
    `ashlar scrub status --groups` has a recent deep scrub for each group.

SECRETS_UNENCRYPTED:
  cause: CHAP secrets from before the first cluster key are stored in clear.
  effect: Anyone who can read a metadata directory can read them.
  remedy: Give every server a [cluster key](install.md#cluster-keys), and run `ashlar key rotate`.
  confirm: >-
    `ashlar key list` counts those hosts for the newest key.

SITE_REDUNDANCY_LOST:
  cause: Groups of a pool that spans two sites are in sync in only one.
  effect: If that site fails, this data is unavailable until it returns.
  remedy: >-
    Bring back the other site's nodes or the link, and stop no other node meanwhile. There is a procedure for a [site
    that is lost for good](layout-procedures.md#a-site-is-lost-for-good).
  confirm: >-
    `ashlar status` shows 0 degraded groups.

SMART_REPORTS_STALE:
  cause: A node's [SMART reports](monitoring.md#disks) are over two hours old.
  effect: A failing disk may go unnoticed.
  remedy: >-
    On that node, `systemctl status ashlar-smart.timer ashlar-smart.service` shows why. Correct that, and start both.
  confirm: The files in `/run/ashlar-smart` are less than ten minutes old.

SNAPSHOT_LIMIT:
  cause: >-
    A volume has 1,024 snapshots, or 1,020 as a mirror's copy, or the cluster is near 65,536. It cannot be muted under
    the cluster lock.
  effect: New snapshots are refused, and schedules skip them.
  remedy: Delete snapshots that `ashlar snapshot list` shows, or lower the schedules' `--keep`.
  confirm: >-
    `ashlar snapshot create VOLUME NAME` succeeds.

TASK_FAILING:
  cause: >-
    A background task of a node, such as snapshot schedules, has failed at least three times in a row and for a minute.
  effect: This background task makes no progress until a retry succeeds.
  remedy: Correct the error that the message and the node's log name.
  confirm: >-
    The condition ends with the next successful retry: within 30 s, or the task's own interval if that is longer.

TASK_STUCK:
  cause: >-
    A background task has made no progress for 10 minutes. Backups and moves between a node's disks have no such limit.
  effect: This background task makes no progress.
  remedy: >-
    Check the node's disks, and save `ashlar support-bundle`. Restart the node if `ashlar node ok-to-stop NODE` agrees.
  confirm: The condition has not returned 10 minutes after the restart.

UCX_FALLBACK:
  cause: A link uses TCP although the node is configured for UCX. The message has the reason.
  effect: Replication works, with the latency of TCP.
  remedy: Check `transport` in the configuration of both nodes, and their [RDMA devices](transport.md#roce).
  confirm: >-
    `ashlar node show NODE` lists the link with `ucx`.

UPGRADE_INCOMPLETE:
  cause: The nodes run different software, or an upgrade is not finalized.
  effect: Features that need newer formats are refused.
  remedy: Finish the [upgrade](upgrade.md). **There is no downgrade** after `ashlar upgrade finalize`.
  confirm: >-
    `ashlar upgrade status` shows one version, with its format in use.

UPGRADE_WAITING:
  cause: >-
    The cluster's format version is too old for this software, and some nodes have not started with newer software yet.
  effect: The upgraded nodes serve no hosts, and refuse most changes.
  remedy: >-
    Upgrade and start the nodes that the message names. For one that is gone, run `ashlar node remove ID`. See
    [the full stop](upgrade.md#a-full-stop).
  confirm: >-
    `ashlar status` shows healthy groups.

VOLUME_BACKUP_DAMAGED:
  cause: >-
    Retained backups have [missing, corrupt or archived objects](backups.md#verification-and-damage), or lack blocks
    that the cluster could not read.
  effect: Parts of these backups cannot be restored.
  remedy: >-
    Check the repository's disks and lifecycle rules. Put the objects back, or leave those backups to retention. For
    unreadable blocks, see [`BLOCKS_LOST`](#blocks_lost).
  confirm: After `ashlar backup verify POLICY --wait`, `ashlar backup list REPOSITORY` marks none as damaged.

VOLUME_BACKUP_DISPLACED:
  cause: >-
    Under the cluster lock, [extra backups](backups.md#under-the-cluster-lock) are displacing a policy's older ones. It
    cannot be muted.
  effect: The extra backups push older ones out of retention, which deletes them after the cluster lock's delay.
  remedy: >-
    Keep the older ones with the `ashlar backup policy set POLICY --keep-last N` that the condition names. If nobody
    intended the backups, see [After an attack](security.md#after-an-attack).
  confirm: The condition ends, and `ashlar backup list REPOSITORY` still has the older backups.

VOLUME_BACKUP_FAILED:
  cause: The last attempt of a backup, of pruning or of a verification has failed. It is retried.
  effect: The policy's backups or their verification wait for a retry.
  remedy: >-
    Correct what the message names. `ashlar backup repository check REPOSITORY` tests each node's access. If the
    repository is full, [free space](backups.md#freeing-space).
  confirm: >-
    `ashlar backup run POLICY --wait` succeeds.

VOLUME_BACKUP_LOST:
  cause: >-
    A repository has [lost](backups.md#verification-and-damage) a policy's newest backup, and perhaps all of them, or a
    backup of a former series.
  effect: These backups cannot be restored.
  remedy: >-
    Put its objects back; for a directory, check that it is mounted. Or accept the loss with `ashlar backup policy set
    POLICY --forget-lost`.
  confirm: >-
    `ashlar backup verify POLICY --wait` succeeds.

VOLUME_BACKUP_OVERDUE:
  cause: >-
    A backup is overdue by more than its period, and by at least 10 minutes. It cannot be muted under the cluster lock.
  effect: The newest backup is older than the policy promises.
  remedy: >-
    `ashlar backup status` shows its progress or its error. If it is too slow, raise the [policy's](backups.md#policies)
    `--rate` or `--every`.
  confirm: >-
    `ashlar backup list REPOSITORY` has a new backup.

VOLUME_HELD:
  cause: >-
    The volume's contents are uncertain after a recovery, or after servers were [restored from
    images](recovery.md#all-machines-were-restored-from-images).
  effect: Hosts do not see the volume.
  remedy: >-
    `ashlar recovery show` gives the reason. [Check or restore the volume](recovery.md#volumes-are-held) as that
    requires, and only then run `ashlar recovery release VOLUME`.
  confirm: >-
    `ashlar recovery show` no longer lists it, and hosts see it after a rescan.

VOLUME_NOT_BACKED_UP:
  cause: A policy [no longer backs up](backups.md#which-volumes) the volumes in the message, or has no volumes left.
  effect: These volumes get no backups, and retention removes their old ones.
  remedy: >-
    Add a volume with `ashlar backup policy set POLICY --add VOLUME`, drop one with `--remove`, or delete the policy.
    Divide more than 256 volumes among several policies.
  confirm: After the next backup, `ashlar backup list REPOSITORY` shows it with those volumes.

WITNESS_HAS_CA_KEY:
  cause: >-
    A witness cannot erase the [CA's key](security.md#a-witness-with-the-cas-key) that it got before an upgrade.
  effect: Whoever reads the witness's disk can impersonate any node.
  remedy: As root on the witness, and **not on a server**, run `shred -u` on the file that the condition names.
  confirm: The witness's `ca.key` is gone or empty.

WRITES_NOT_DURABLE:
  cause: >-
    A node's metadata, index or data directory is in memory, or on a disk whose write cache gets no flushes
    ([findings](check.md#findings)).
  effect: A power failure or a crash of the server loses writes that the node has acknowledged.
  remedy: >-
    Run `ashlar check` as root on the node, and follow its remedy. Replace a data directory in memory like a
    [disk that works](disks.md#take-out-a-disk-that-works). To move a metadata or index directory, stop the node, copy
    the directory to a disk with `cp -a`, and change the configuration.
  confirm: >-
    `ashlar check` has no critical finding.
