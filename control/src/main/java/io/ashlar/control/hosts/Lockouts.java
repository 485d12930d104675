package io.ashlar.control.hosts;

import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.state.ControlState;
import java.util.function.UnaryOperator;

/** Refuses unforced changes that leave a host without a secret for a protocol that it may use. */
record Lockouts(ControlAccess control) {

    /** Counts volumes for any host, and those mapped from outside the caller's project. */
    boolean hasVolumesToLose(String name) {
        control.current(); // brings the local view up to date
        ControlState state = control.unfiltered();
        return !state.mappingsOf(name).isEmpty()
                || state.volumes().values().stream().anyMatch(volume -> volume.anyHostLun() >= 0);
    }

    /** An unregistered NQN sees the volumes for any host, until a host's secrets apply to it. */
    void checkNewNqn(String name, String nqn, boolean force) {
        HostRecord host = control.current().hosts().get(name);
        ControlState all = control.unfiltered();
        boolean isNew = nqn.startsWith("nqn.") && !all.hosts().containsKey(all.knownName(nqn));
        if (!force && host != null && hasOnlyChap(host) && isNew && hasVolumesToLose(nqn)) {
            throw ControlException.conflict(
                    "locks_out",
                    "host %s has a CHAP secret and no NVMe key, so %s would lose its NVMe disks at its next reconnect"
                            .formatted(name, nqn),
                    "first set a key with 'ashlar host dhchap' or 'ashlar host tls', or repeat with --force (force=true in the API)");
        }
    }

    /** Refuses a change after which the host cannot use a protocol that it has a name for. */
    void checkSecrets(String name, UnaryOperator<HostRecord> change, boolean force) {
        ControlState state = control.current();
        HostRecord before = state.hosts().get(name);
        if (before == null || force) {
            return;
        }
        HostRecord after = change.apply(before);
        boolean isNqn = name.startsWith("nqn.");
        boolean hasNqn = isNqn || state.nqns().containsValue(name);
        if (hasNqn && hasOnlyChap(after) && !hasOnlyChap(before)) {
            throw lockout(
                    name
                            + " would have a CHAP secret and no NVMe key, and lose its NVMe disks at its next reconnect",
                    "'ashlar host dhchap' or 'ashlar host tls'",
                    "NVMe");
        }
        if (!isNqn && hasOnlyNvmeKeys(after) && !hasOnlyNvmeKeys(before)) {
            throw lockout(
                    name
                            + " would have an NVMe key and no CHAP secret, and lose its iSCSI disks at its next login",
                    "'ashlar host chap'",
                    "iSCSI");
        }
    }

    private static boolean hasOnlyChap(HostRecord host) {
        return host.hasSecrets() && host.nvme().isEmpty();
    }

    private static boolean hasOnlyNvmeKeys(HostRecord host) {
        return !host.hasSecrets() && !host.nvme().isEmpty();
    }

    private static ControlException lockout(String problem, String commands, String protocol) {
        return ControlException.conflict(
                "locks_out",
                "host " + problem,
                "repeat with --force (force=true in the API); if the host uses "
                        + protocol
                        + ", then make the same change with "
                        + commands);
    }
}
