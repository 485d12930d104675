package io.ashlar.csi.initiator;

import io.ashlar.common.Naa;
import io.ashlar.csi.linux.BlockDevice;
import io.ashlar.csi.linux.Programs;
import io.ashlar.csi.model.Attachment;
import io.ashlar.csi.rpc.Backoff;
import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A dm-multipath map and its SCSI disks. multipathd acts on udev's events at any time, so each
 * operation repeats its commands until sysfs shows the result.
 */
final class IscsiDisk implements Disk {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * How long to wait for further paths. A node without a leader does not learn of a new mapping.
     */
    private static final Duration ALL_PATHS_TIMEOUT = Duration.ofSeconds(10);

    /** udev opens a device briefly after each change. */
    private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(15);

    private final String wwid;

    IscsiDisk(UUID volume) {
        wwid = Naa.wwid(volume);
    }

    @Override
    public Optional<BlockDevice> find() {
        return BlockDevice.matching("dm-\\d+").stream()
                .filter(map -> map.read("dm/uuid").equals("mpath-" + wwid))
                .findFirst();
    }

    @Override
    public BlockDevice attach(Attachment attachment) throws IOException {
        // With "find_multipaths strict", only a listed WWID gets a map.
        Programs.onHost("multipath", "-a", wwid);
        Set<ScsiPath> verified = new HashSet<>();
        var allPaths = new Backoff(ALL_PATHS_TIMEOUT);
        boolean isComplete;
        do {
            isComplete = verifyPaths(attachment, verified) && members().containsAll(verified);
        } while (!isComplete && allPaths.pause());

        var backoff = new Backoff(TIMEOUT);
        do {
            BlockDevice map = find().orElse(null);
            if (map != null && map.isAt(map.node()) && leadsOnlyToVolume(verified)) {
                grow(map, attachment.bytes());
                return map;
            }
            verifyPaths(attachment, verified);
            addToMap(verified);
        } while (backoff.pause());
        throw new CsiException(
                Code.UNAVAILABLE,
                "no multipath device appeared for WWID %s at LUN %d; check the volume's mappings, 'multipath -ll', and the blacklist in /etc/multipath.conf",
                wwid,
                attachment.lun());
    }

    /**
     * Adds the disks that answer with the volume's WWID to {@code verified}, and removes those that
     * an earlier mapping of the LUN has left.
     *
     * @return whether every session that is up has a verified disk
     */
    private boolean verifyPaths(Attachment attachment, Set<ScsiPath> verified) throws IOException {
        boolean isComplete = true;
        for (Session session : sessionsUp(attachment)) {
            ScsiPath path = ScsiPath.findOrScan(session, attachment.lun()).orElse(null);
            if (path != null && !verified.contains(path) && path.currentWwid().equals(wwid)) {
                if (path.cachedWwid().equals(wwid)) {
                    verified.add(path);
                } else {
                    path.remove();
                }
            }
            isComplete &= verified.contains(path);
        }
        return isComplete;
    }

    /** A path that is down cannot answer, so its cached WWID counts. */
    private boolean leadsOnlyToVolume(Set<ScsiPath> verified) {
        List<ScsiPath> members = members();
        return members.stream().anyMatch(verified::contains)
                && members.stream()
                        .allMatch(path ->
                                verified.contains(path)
                                        || (!path.isUp() && path.cachedWwid().equals(wwid)));
    }

    /** For events that multipathd has missed. */
    private void addToMap(Set<ScsiPath> paths) throws IOException {
        for (ScsiPath path : paths) {
            if (!members().contains(path)) {
                Programs.onHost("multipathd", "add", "path", path.device().name());
            }
        }
        if (!paths.isEmpty() && find().isEmpty()) {
            Programs.onHost("multipathd", "add", "map", wwid);
        }
    }

    /** multipathd puts each new disk into the map of the WWID that it reports. */
    @Override
    public void addPaths(Attachment attachment) {
        sessionsUp(attachment).forEach(session -> ScsiPath.findOrScan(session, attachment.lun()));
    }

    @Override
    public void grow(BlockDevice map, long bytes) throws IOException {
        var backoff = new Backoff(TIMEOUT);
        while (map.bytes() < bytes) {
            List<ScsiPath> paths = paths();
            paths.stream().filter(ScsiPath::isUp).forEach(ScsiPath::readCapacity);
            if (paths.stream().anyMatch(path -> path.device().bytes() >= bytes)) {
                // The kernel refuses a map that is larger than a path. addPaths restores these.
                paths.stream()
                        .filter(path -> !path.isUp() && path.device().bytes() < bytes)
                        .forEach(ScsiPath::remove);
            }
            if (members().stream().allMatch(path -> path.device().bytes() >= bytes)) {
                Programs.onHost("multipathd", "resize", "map", map.read("dm/name"));
            }
            if (map.bytes() < bytes && !backoff.pause()) {
                throw new CsiException(
                        Code.UNAVAILABLE,
                        "%s did not grow to %d bytes; check the volume's size and 'multipath -ll'",
                        map.node(),
                        bytes);
            }
        }
    }

    /** Without any path that is up, the mapping's state is unknown, and I/O stays queued. */
    @Override
    public void failIoIfUnmapped() throws IOException {
        List<ScsiPath> paths = members();
        for (ScsiPath path : paths) {
            if (path.isUp() && path.currentWwid().equals(wwid)) {
                return;
            }
        }
        if (paths.isEmpty() || paths.stream().anyMatch(ScsiPath::isUp)) {
            tellMultipathd("disablequeueing");
        }
    }

    private void tellMultipathd(String command) throws IOException {
        Optional<BlockDevice> map = find();
        if (map.isPresent()) {
            Programs.onHost("multipathd", command, "map", map.get().read("dm/name"));
        }
    }

    @Override
    public void detach() throws IOException {
        if (isGone()) {
            return;
        }
        var backoff = new Backoff(BUSY_TIMEOUT);
        do {
            // Before 0.9.9, multipathd can hang while it removes the partitions of a queueing map.
            tellMultipathd("disablequeueing");
            Optional<BlockDevice> map = find();
            if (map.isPresent()) {
                Programs.onHost("multipath", "-f", map.get().read("dm/name"));
            }
            if (find().isEmpty()) {
                paths().forEach(ScsiPath::remove);
            }
            // An event can rebuild the map as long as a path is left.
            if (isGone()) {
                Programs.onHost("multipath", "-w", wwid);
                return;
            }
        } while (backoff.pause());
        // The holder's I/O must wait through an outage again.
        tellMultipathd("restorequeueing");
        failIoIfUnmapped();
        throw CsiException.failedPrecondition(
                "the multipath device with WWID %s is in use; look for its holder, such as the node's LVM, with 'lsblk' and 'fuser'",
                wwid);
    }

    private boolean isGone() {
        return find().isEmpty() && paths().isEmpty();
    }

    private static List<Session> sessionsUp(Attachment attachment) {
        return new IscsiFabric(Optional.empty())
                .sessions(attachment.target()).stream().filter(Session::isUp).toList();
    }

    private List<ScsiPath> paths() {
        return BlockDevice.matching(ScsiPath.NAMES).stream()
                .map(ScsiPath::new)
                .filter(path -> path.cachedWwid().equals(wwid))
                .toList();
    }

    private List<ScsiPath> members() {
        return find().stream()
                .flatMap(map -> BlockDevice.in(map.sysfs("slaves"), ".+").stream())
                .map(ScsiPath::new)
                .toList();
    }
}
