package io.ashlar.metadata.wire;

import static io.ashlar.metadata.machine.Tenants.GIB;
import static io.ashlar.metadata.machine.Tenants.snapshot;
import static io.ashlar.metadata.machine.Tenants.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationVerdict;
import io.ashlar.metadata.access.Access;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.HealthMute;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.machine.Tenants;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeTotals.Sum;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Fills each collection of the control state: to a project's share, and then to the cluster's
 * limit. At both, random commands follow, and each state must decode to an equal one. {@code
 * -Dstates.seed=N} gives other commands.
 */
@Tag("cluster")
@Isolated
class StateLimitsIT {
    private static final long SEED = Long.getLong("states.seed", 1);

    /** A large state gets fewer, since each is followed by a snapshot. */
    private static final int COMMANDS = 20;

    private static final SortedMap<String, String> LONGEST_LABELS = longestLabels();

    private final Tenants tenants = new Tenants(3);
    private final Fixture cluster = tenants.cluster;
    private final Map<String, VolumeId> newestVolumes = new HashMap<>();
    private int nextName;

    @Test
    void volumes() {
        fillShared(
                Limits.VOLUMES_MAX,
                1,
                state -> state.volumes().size(),
                project -> volume(name(project), GIB));
    }

    @Test
    void snapshots() {
        fillShared(
                Limits.SNAPSHOTS_MAX,
                1,
                total(Sum.SNAPSHOTS),
                project -> snapshot(volumeFor(project, Limits.SNAPSHOTS_PER_VOLUME_MAX), name("")));
    }

    @Test
    void copyPoints() {
        var key = new CopyPointKey.Clear(Secret.of("k".repeat(32)));
        fillShared(
                Limits.COPY_POINTS_MAX,
                1,
                total(Sum.COPY_POINTS),
                project ->
                        new SnapshotCommand.TakeCopyPoint(
                                volumeFor(project, Limits.COPY_POINTS_PER_VOLUME_MAX), 1, key));
    }

    @Test
    void registrations() {
        fillShared(
                Limits.REGISTRATIONS_MAX,
                200,
                total(Sum.REGISTRATIONS),
                project -> register(newVolume(project)));
    }

    @Test
    void notices() {
        long most = 0;
        for (int i = 0; i < Limits.NOTICES_MAX / 150; i++) {
            VolumeId volume = newVolume("acme");
            cluster.applied(register(volume));
            cluster.applied(
                    new VolumeCommand.ChangeReservations(
                            volume, 1, new ReservationChange.Clear(new Nexus("iqn.a", 1), 7)));
            assertThat(cluster.state().volumes().get(volume).reservations().notices()).isNotEmpty();
            most = Math.max(most, total(Sum.NOTICES).applyAsLong(cluster.state()));
        }
        assertThat(most).isBetween(Limits.NOTICES_MAX - 200L, (long) Limits.NOTICES_MAX);
        applyRandomCommands();
    }

    @Test
    void labels() {
        fillShared(
                Limits.VOLUME_DETAIL_BYTES_MAX,
                5000,
                total(Sum.DETAIL_BYTES),
                project -> volume(name(project), GIB).withLabels(LONGEST_LABELS));
    }

    @Test
    void aSnapshotOfMoreThan256MiBFromOlderRulesDecodes() {
        var old = new Tenants(1);
        for (int i = 0; i < Limits.VOLUMES_MAX; i++) {
            old.cluster.applied(
                    new VolumeCommand.LabelVolume(
                            old.created(volume("v" + i, GIB)), LONGEST_LABELS, new TreeSet<>()));
        }
        Tenants.assertRoundTrip(old.state());
    }

    @Test
    void hosts() {
        fillShared(
                Limits.HOSTS_MAX,
                1,
                state -> state.hosts().size(),
                project -> {
                    addHosts(project, Limits.HOSTS_MAX, 0);
                    return Tenants.of(project, new HostCommand.CreateHost(name("")));
                });
    }

    @Test
    void nqns() {
        fillShared(
                Limits.NQNS_MAX,
                1,
                state -> state.nqns().size(),
                project -> {
                    addHosts(project, Limits.NQNS_MAX, Limits.NQNS_PER_HOST_MAX);
                    return new HostCommand.SetNqn(newHost(project), "nqn." + name(""), true);
                });
    }

    @Test
    void mappings() {
        Map<String, String> groups = new HashMap<>();
        fillShared(
                Limits.MAPPINGS_MAX,
                257,
                state ->
                        state.hostGroups().values().stream()
                                .mapToLong(group ->
                                        (group.hosts().size() + 1L) * group.volumes().size())
                                .sum(),
                project -> {
                    if (!groups.containsKey(project)
                            || cluster.state()
                                            .hostGroups()
                                            .get(groups.get(project))
                                            .volumes()
                                            .size()
                                    == 128) {
                        groups.put(project, fullGroup(project));
                    }
                    return new HostCommand.MapVolumeToGroup(
                            groups.get(project), newVolume(project), -1);
                });
    }

    @Test
    void hostGroupMembers() {
        List<String> hosts =
                IntStream.range(0, Limits.HOSTS_PER_HOST_GROUP_MAX)
                        .mapToObj(_ -> newHost(""))
                        .toList();
        int[] joined = {0};
        fill(
                Limits.HOST_GROUP_MEMBERS_MAX,
                () -> {
                    String group = "g" + joined[0] / hosts.size();
                    if (joined[0] % hosts.size() == 0) {
                        cluster.applied(new HostCommand.CreateHostGroup(group));
                    }
                    return new HostCommand.JoinHostGroup(
                            group, hosts.get(joined[0]++ % hosts.size()));
                });
    }

    @Test
    void scheduledVolumes() {
        Map<String, SortedSet<VolumeId>> volumes = new HashMap<>();
        for (String project : List.of("acme", "beta", "")) {
            volumes.put(
                    project,
                    new TreeSet<>(
                            IntStream.range(0, 2048).mapToObj(_ -> newVolume(project)).toList()));
        }
        fillShared(
                Limits.SCHEDULED_VOLUMES_MAX,
                2048,
                state ->
                        state.schedules().values().stream()
                                .mapToLong(each -> each.volumes().size())
                                .sum(),
                project -> schedule(name(project), volumes.get(project)));
    }

    @Test
    void jobs() {
        VolumeId source = newVolume("");
        fillShared(
                Limits.VOLUME_JOBS_MAX,
                1,
                state -> state.jobs().open().count(),
                project ->
                        Tenants.flatten(tenants.created(Tenants.clone(name(project), source, 0))));
    }

    @Test
    void externalBases() {
        fillShared(
                Limits.EXTERNAL_BASES_MAX,
                1,
                state -> state.backups().bases().size(),
                project ->
                        new BackupCommand.CreateWithBase(
                                volume(name(project), GIB),
                                new ExternalBase.OfNbd("nbd://s/d", 512),
                                Fixture.STAMP));
    }

    @Test
    void collectionsThatOnlyAdministratorsAddTo() {
        VolumeId volume = newVolume("");
        count(
                Limits.SPANS_MAX,
                () -> Tenants.clone(name(""), cluster.state().volumes().lastKey(), 0));
        count(Limits.HOST_GROUPS_MAX, () -> new HostCommand.CreateHostGroup(name("")));
        count(Limits.SCHEDULES_MAX, () -> schedule(name(""), new TreeSet<>(List.of(volume))));
        count(
                Limits.PROJECTS_MAX - 2,
                () -> new ProjectCommand.CreateProject(name(""), Tenants.UNLIMITED));
        count(
                Access.TOKENS_MAX,
                () ->
                        new AccessCommand.CreateToken(
                                new ApiToken(
                                        name(""), Role.VIEWER, "%064x".formatted(nextName), 1, 0)));
        count(
                Limits.HEALTH_MUTES_MAX,
                () -> new HealthCommand.MuteHealth(new HealthMute("NODE_DOWN", name(""), 9), 1));
        count(
                Limits.POOLS_MAX - 1,
                () ->
                        new ClusterCommand.CreatePool(
                                name(""), 3, 2, List.of(cluster.group().placement())));
        count(
                Limits.NODES_MAX - 3,
                () ->
                        new ClusterCommand.RegisterNode(
                                Fixture.node(cluster.state().nodes().size() + 1, 1, "rack", 1)));
        applyRandomCommands();
    }

    @Test
    void backupsAndMirrors() {
        cluster.applied(
                new BackupCommand.SetBackupRepository(BackupSamples.REPOSITORY, Optional.empty()));
        BackupCommand.SetBackupPolicy policy = BackupSamples.policy(newVolume(""));
        count(
                Limits.BACKUP_POLICIES_MAX,
                () ->
                        new BackupCommand.SetBackupPolicy(
                                name(""), policy.volumes(), policy.settings(), policy.series(), 5));
        MirrorPeer peer =
                MirrorSamples.book(policy.volumes().first()).peers().firstEntry().getValue();
        cluster.applied(new MirrorCommand.SetMirrorPeer(peer, Optional.empty()));
        count(
                Limits.MIRRORS_MAX,
                () -> {
                    SortedMap<VolumeId, UUID> volumes = new TreeMap<>();
                    while (volumes.size() < Limits.VOLUMES_PER_MIRROR_MAX) {
                        volumes.put(newVolume(""), new UUID(1, nextName));
                    }
                    return new MirrorCommand.CreateMirror(
                            name(""),
                            new UUID(2, nextName),
                            peer.name(),
                            volumes,
                            "p",
                            new Mirror.Settings(60, 0, false));
                });
        applyRandomCommands();
    }

    /**
     * @param step the most that one command adds
     * @param next a command that adds to a project; the empty name stands for none
     */
    private void fillShared(
            long max,
            long step,
            ToLongFunction<ControlState> amount,
            Function<String, Command> next) {
        long share = max / Limits.PROJECT_SHARE_DIVISOR;
        untilRefused(() -> next.apply("acme"));
        assertThat(amount.applyAsLong(cluster.state())).isBetween(share - step + 1, share);
        ControlState atShare = cluster.state();
        applyRandomCommands();
        cluster.replace(atShare);

        assertThat(isAccepted(next.apply("beta"))).as("another project has room").isTrue();
        untilRefused(() -> next.apply(""));
        assertThat(amount.applyAsLong(cluster.state())).isBetween(max - step + 1, max);
        applyRandomCommands();
    }

    private void fill(long max, Supplier<Command> next) {
        count(max, next);
        applyRandomCommands();
    }

    private void count(long expected, Supplier<Command> next) {
        assertThat(untilRefused(next)).isEqualTo(expected);
    }

    private long untilRefused(Supplier<Command> next) {
        long count = 0;
        while (isAccepted(next.get())) {
            assertThat(++count).as("commands without a refusal").isLessThan(100_000);
        }
        return count;
    }

    private boolean isAccepted(Command command) {
        return cluster.apply(command) instanceof Outcome.Applied(_, long value)
                && !(command instanceof VolumeCommand.ChangeReservations
                        && value == ReservationVerdict.NO_ROOM.code());
    }

    private void applyRandomCommands() {
        boolean isLarge = cluster.state().volumes().size() > 20_000;
        new CheckedRun(tenants, SEED + nextName).apply(isLarge ? COMMANDS / 5 : COMMANDS);
    }

    private static ToLongFunction<ControlState> total(Sum sum) {
        return state -> state.volumeTable().total(sum);
    }

    private String name(String project) {
        return (project.isEmpty() ? "" : project + ":") + "n" + nextName++;
    }

    private VolumeId newVolume(String project) {
        return tenants.created(volume(name(project), GIB));
    }

    /** A volume of the project that has frozen fewer layers than this. */
    private VolumeId volumeFor(String project, int frozenMax) {
        return newestVolumes.compute(
                project,
                (_, id) ->
                        id == null || cluster.state().volumes().get(id).layer() > frozenMax
                                ? newVolume(project)
                                : id);
    }

    private String newHost(String project) {
        String host = name("");
        cluster.applied(Tenants.of(project, new HostCommand.CreateHost(host)));
        return host;
    }

    /**
     * Adds hosts with their NQNs until shortly before a limit. It bypasses the commands, whose time
     * grows with the number of hosts.
     */
    private void addHosts(String project, int max, int nqnsPerHost) {
        ControlState state = cluster.state();
        int wanted =
                project.equals("beta")
                        ? 0
                        : (project.isEmpty() ? max : max / Limits.PROJECT_SHARE_DIVISOR) - 20;
        if ((nqnsPerHost == 0 ? state.hosts() : state.nqns()).size() >= wanted) {
            return;
        }
        var nqns = new TreeMap<>(state.nqns());
        while ((nqnsPerHost == 0 ? state.hosts() : nqns).size() < wanted) {
            String host = name("");
            state = state.withHost(new HostRecord(host));
            if (!project.isEmpty()) {
                state =
                        state.withProjects(
                                state.projects()
                                        .withHosts(
                                                SortedMaps.with(
                                                        state.projects().hosts(), host, project)));
            }
            IntStream.range(0, nqnsPerHost).forEach(i -> nqns.put("nqn." + host + "." + i, host));
        }
        cluster.replace(state.withNqns(nqns));
    }

    private String fullGroup(String project) {
        String group = name(project);
        cluster.applied(new HostCommand.CreateHostGroup(group));
        for (int i = 0; i < Limits.HOSTS_PER_HOST_GROUP_MAX; i++) {
            String host = newHost("");
            if (!project.isEmpty()) {
                cluster.applied(new ProjectCommand.AssignHost(project, host, true));
            }
            cluster.applied(new HostCommand.JoinHostGroup(group, host));
        }
        return group;
    }

    private static Command schedule(String name, SortedSet<VolumeId> volumes) {
        return new SnapshotCommand.SetSchedule(new SnapshotSchedule(name, volumes, 3600, 0, 1, 0));
    }

    /** As many registrations as one command can make. */
    private static Command register(VolumeId volume) {
        List<String> others =
                IntStream.range(0, ReservationChange.Register.OTHERS_MAX)
                        .mapToObj(i -> "iqn.other" + i)
                        .toList();
        return new VolumeCommand.ChangeReservations(
                volume,
                1,
                new ReservationChange.Register(new Nexus("iqn.a", 1), false, 0, 7, true, others));
    }

    private static SortedMap<String, String> longestLabels() {
        SortedMap<String, String> labels = new TreeMap<>();
        while (labels.size() < Limits.LABELS_PER_VOLUME_MAX) {
            labels.put("%063d".formatted(labels.size()), "v".repeat(Limits.NAME_MAX));
        }
        return labels;
    }
}
