package io.ashlar.metadata.locks;

import static io.ashlar.metadata.model.Outcome.Reason.LOCKED;
import static io.ashlar.metadata.model.Outcome.Reason.QUOTA;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.machine.Tenants;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Locks stay within quotas, and neither other snapshots nor detours weaken them. */
class LockLimitsTest {
    private final Tenants tenants = new Tenants(4);
    private final Fixture cluster = tenants.cluster;
    private final VolumeId db = tenants.created(Tenants.volume("acme:db", Tenants.GIB));

    private Command lock(long layer, long seconds) {
        return Tenants.acme(new LockCommand.LockSnapshot(db, layer, 0, seconds * 1000));
    }

    private void setQuotas(long snapshots, long bytes) {
        cluster.applied(
                new ProjectCommand.SetQuotas(
                        "acme", Tenants.UNLIMITED.withSnapshots(snapshots, bytes)));
    }

    /** Backups and mirrors take such snapshots, and a tenant can keep them. */
    @Test
    void snapshotsBeyondAQuotaCannotBeLocked() {
        long first = tenants.takeSnapshot("", db, "first");
        long second = tenants.takeSnapshot("", db, "second");
        setQuotas(1, Tenants.ANY);
        cluster.applied(lock(first, 60));
        cluster.rejected(QUOTA, lock(second, 60));
        setQuotas(Tenants.ANY, Tenants.GIB);
        cluster.rejected(QUOTA, lock(second, 60));
        setQuotas(0, 0);
        cluster.applied(lock(first, 120));
    }

    @Test
    void aLockingScheduleRunsWhenOtherSnapshotsFillItsProjectsShare() {
        SortedMap<VolumeId, Long> others = new TreeMap<>();
        for (int i = 0; i < 64; i++) {
            others.put(tenants.created(Tenants.volume("acme:v" + i, Tenants.GIB)), 1L);
        }
        for (int i = 0; i < Limits.SNAPSHOTS_MAX / Limits.PROJECT_SHARE_DIVISOR / 64; i++) {
            cluster.applied(SnapshotCommand.TakeSnapshots.at(others, "s" + i, 0));
        }
        cluster.rejected(QUOTA, Tenants.snapshot(db, "more"));
        cluster.applied(
                new SnapshotCommand.SetSchedule(
                        new SnapshotSchedule(
                                "acme:hourly", new TreeSet<>(List.of(db)), 3600, 0, 1, 0, 7200)));
        cluster.applied(
                new LockCommand.RunSchedule(
                        "acme:hourly", 0, 3_600_000, 0, new TreeMap<>(Map.of(db, 1L))));
    }

    /** Without the setting, two of the five could be drained. */
    @Test
    void fiveVotersStaySet() {
        cluster.applied(Fixture.server(4, "", DeviceClass.SSD));
        cluster.applied(Fixture.server(5, "", DeviceClass.SSD));
        cluster.applied(new ClusterCommand.SetVoters(3));
        cluster.applied(lock(tenants.takeSnapshot("", db, "kept"), 60));
        cluster.applied(new ClusterCommand.SetVoters(Administration.VOTERS_AUTO));
        cluster.applied(new ClusterCommand.SetVoters(5));
        cluster.rejected(LOCKED, new ClusterCommand.SetVoters(Administration.VOTERS_AUTO));
    }
}
