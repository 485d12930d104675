package io.ashlar.simulation.control;

import static io.ashlar.simulation.control.Json.of;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.control.Operations;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.LockSettings;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimKeys;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One run from one seed: two clusters with locks, backups and a mirror, whose administrators'
 * tokens are stolen for less time than the cluster lock's delay. Then the owner recovers, and disks
 * fail.
 */
public final class LockRun extends TwoSiteRun {
    static final int LOCK_MINUTES = 30;
    static final String TENANT_SCHEDULE = Tenant.PROJECT + ":" + Operator.NAME;
    private static final String TENANT_VOLUME = Tenant.PROJECT + ":db";
    private static final int DELAY_SECONDS = 600;
    private static final long ATTACK_NANOS = 190 * SimWorld.SECOND;
    private static final long PHASE_NANOS_MAX = 300 * SimWorld.SECOND;
    private static final int ATTEMPTS_MAX = 30;

    /**
     * How much a run has checked.
     *
     * @param requests the kinds of hostile requests that were applied
     * @param commands the kinds of commands that were proposed during the attack
     */
    public record Statistics(
            Set<String> requests, Set<Class<?>> commands, int snapshots, int backups) {}

    private final Map<Site, LockInvariants> invariants = new LinkedHashMap<>();
    private final Map<Site, Map<LockInvariants.Locked, byte[]>> contents = new HashMap<>();
    private final SortedSet<String> backups = new TreeSet<>();
    private final Set<Class<?>> commands = new HashSet<>();

    private final Site home;

    public LockRun(long seed, @Nullable LockMutant mutant, boolean isTraced) {
        super(seed, isTraced, PHASE_NANOS_MAX);

        home = addSite("home", 4, mutant);
        addSite("remote", 3, mutant);
    }

    private Site addSite(String name, int nodes, @Nullable LockMutant mutant) {
        ControlFlaw flaw = mutant == null ? ControlFlaw.NONE : mutant.flaw();
        ControlProgram program = nextProgram(1, null);
        if (mutant == LockMutant.RETIRED_EARLY) {
            program.setWorkersAhead(2 * DELAY_SECONDS * 1000L);
        }
        return add(name, nextOptions(nodes, flaw), program);
    }

    /**
     * @throws Violation if an invariant does not hold, or a phase does not end
     */
    public Statistics execute() {
        phase("the setup", this::setUp);
        var host = new BlockClient("writer", clients);
        repeat(4 * SimWorld.SECOND, () -> write(host));
        repeat(10 * SimWorld.SECOND, this::noteBackups);
        Set<String> requests = new TreeSet<>();
        List<HostileAdministrator> thieves = new ArrayList<>();
        for (Site site : sites) {
            var checks = new LockInvariants(site);
            invariants.put(site, checks);
            contents.put(site, new HashMap<>());
            site.cluster()
                    .log()
                    .observe(state -> {
                        if (!isOver) {
                            checks.onState(state);
                        }
                    });
            site.cluster().log().observeProposals(this::noteKinds);
            repeat(2 * SimWorld.SECOND, checks::onTick);
            repeat(2 * SimWorld.SECOND, () -> compareContents(site, false));
            thieves.add(new HostileAdministrator(site, clients, random.split()));
            repeat(
                    site == home ? SimWorld.SECOND / 2 : 2 * SimWorld.SECOND,
                    thieves.getLast()::step);
        }
        world.runFor(ATTACK_NANOS);
        isOver = true;
        world.runFor(30 * SimWorld.SECOND); // for the requests in flight
        thieves.forEach(thief -> requests.addAll(thief.succeeded()));
        phase("the recovery", () -> sites.forEach(this::recover));
        phase("the restore", this::restoreBackup);
        phase("the delay", this::strengthenAndWait);
        phase("the failures", () -> sites.forEach(this::failDisks));
        return new Statistics(
                requests,
                commands,
                contents.values().stream().mapToInt(Map::size).sum(),
                backups.size());
    }

    private void noteKinds(Command command) {
        if (!isOver) {
            commands.add(command.getClass());
        }
        switch (command) {
            case AccessCommand.Administer c -> noteKinds(c.change());
            case HostCommand.KeepMappings c -> noteKinds(c.change());
            default -> {}
        }
    }

    private void setUp() {
        new Operator(home, sites.getLast(), clients, random.split(), new ControlInvariants(history))
                .setUp();
        createEncryptedVolume();
        insist(
                home,
                "raise the quota",
                api ->
                        api.access.projects.setQuotas(
                                Tenant.PROJECT, of(Schemas.Quotas.class, "'snapshots':40")));
        setSchedule(home, TENANT_SCHEDULE, List.of(TENANT_VOLUME), 2);
        for (Site site : sites) {
            while (site.state().mirrors().all().values().stream()
                    .allMatch(mirror -> mirror.points().isEmpty())) {
                clients.pause(SimWorld.SECOND);
            }
            setSchedule(site, Operator.NAME, WriteHistory.VOLUMES, 2);
            setDelay(site, DELAY_SECONDS);
        }
        // A volume without a locked snapshot may be deleted.
        for (Site site : sites) {
            while (!site.state().schedules().values().stream()
                    .flatMap(schedule -> schedule.volumes().stream())
                    .allMatch(site.state().locks().snapshots()::containsKey)) {
                clients.pause(SimWorld.SECOND);
            }
        }
        insist(home, "back up", api -> api.backup.policies.run(Operator.NAME));
        while (backups.isEmpty()) {
            noteBackups();
        }
    }

    /** Its key is wrapped with the former cluster key, so that a rotation changes it. */
    private void createEncryptedVolume() {
        home.ensure(
                clients,
                "create the tenant's volume",
                state -> state.volumeNamed(TENANT_VOLUME).isPresent(),
                api ->
                        api.control.submit(
                                new VolumeCommand.CreateVolume(
                                                TENANT_VOLUME,
                                                "pool",
                                                65536,
                                                65536,
                                                512,
                                                0,
                                                api.local.self(),
                                                -1)
                                        .encrypted(SimKeys.VOLUME)));
        VolumeId id = home.state().volumeNamed(TENANT_VOLUME).orElseThrow().id();
        home.ensure(
                clients,
                "map the tenant's volume",
                state -> state.volume(id).anyHostLun() >= 0,
                api -> api.control.submit(new HostCommand.MapToEveryHost(id, -1)));
        byte[] data = new byte[Sizes.BLOCK_BYTES];
        Arrays.fill(data, (byte) 1);
        var host = new BlockClient("tenant", clients);
        while (!(host.submit(home.anyNode(), new IoRequest.Write(id, 0, Payload.of(data), false))
                instanceof IoResult.Done)) {
            clients.pause(SimWorld.SECOND);
        }
    }

    private void setSchedule(Site site, String name, List<String> volumes, int keep) {
        insist(
                site,
                "set schedule " + name,
                api ->
                        api.storage.schedules.set(
                                name,
                                new Schemas.SetSchedule(
                                        volumes,
                                        60L,
                                        null,
                                        keep,
                                        LOCK_MINUTES * 60L,
                                        null,
                                        null,
                                        null,
                                        null)));
    }

    private void setDelay(Site site, long seconds) {
        insist(
                site,
                "set the cluster lock",
                api ->
                        api.access.locks.set(
                                new Schemas.SetLocks(null, seconds, null), Caller.UNKNOWN));
    }

    private void write(BlockClient host) {
        WriteHistory.Write write = history.next();
        host.submit(home.anyNode(), write.request(home.cluster().volumes().get(write.volume())));
    }

    private void noteBackups() {
        home.attempt(clients, "list the backups", LockRun::backupIds).ifPresent(backups::addAll);
    }

    private static List<String> backupIds(Operations api) {
        return api.backup.backups.backups(Operator.NAME).stream()
                .map(Schemas.VolumeBackup::id)
                .toList();
    }

    /** Reads the locked snapshots that were never read, or all of them. */
    private void compareContents(Site site, boolean isFinal) {
        Map<LockInvariants.Locked, byte[]> known = Objects.requireNonNull(contents.get(site));
        for (var each : Objects.requireNonNull(invariants.get(site)).locked()) {
            if (isFinal) {
                byte[] data =
                        insist(
                                site,
                                LockInvariants.REDUNDANCY,
                                "read " + each,
                                api -> read(api, each));
                if (!Arrays.equals(data, known.computeIfAbsent(each, _ -> data))) {
                    throw new Violation(LockInvariants.REDUNDANCY, site + " has changed " + each);
                }
            } else if (!known.containsKey(each)) {
                site.attempt(clients, "read " + each, api -> read(api, each))
                        .ifPresent(data -> known.put(each, data));
            }
        }
    }

    private static byte[] read(Operations api, LockInvariants.Locked locked) {
        SnapshotRecord snapshot =
                Objects.requireNonNull(
                        api.control
                                .current()
                                .volume(locked.volume())
                                .layers()
                                .snapshots()
                                .get(locked.layer()));
        return api.storage.contents.read(locked.volume(), snapshot, 0, (int) snapshot.bytes());
    }

    /** Follows "After an attack" in docs/security.md, but leaves the delayed changes. */
    private void recover(Site site) {
        for (NodeId node : site.cluster().nodes()) {
            if (site.state().nodes().values().stream().noneMatch(NodeRecord::takesVolumes)) {
                insist(
                        site,
                        "uncordon " + node,
                        api ->
                                api.cluster.nodes.setState(
                                        Integer.toString(node.value()),
                                        new Schemas.NodeState("ACTIVE")));
            }
        }
        for (var each : Objects.requireNonNull(invariants.get(site)).locked()) {
            String clone = "recovered" + each.volume().value();
            if (site.state().volumeNamed(clone).isEmpty()) {
                insist(
                        site,
                        LockInvariants.REDUNDANCY,
                        "clone " + each,
                        api -> {
                            ControlState state = api.control.current();
                            VolumeRecord volume = state.volume(each.volume());
                            PoolMoves.of(state, volume.id())
                                    .ifPresent(job ->
                                            api.cluster.jobs.change(
                                                    Long.toString(job.id()),
                                                    JobCommand.ChangeJob.Wish.CANCEL));
                            return api.storage.clones.clone(
                                    volume.name(),
                                    Objects.requireNonNull(
                                                    volume.layers().snapshots().get(each.layer()))
                                            .name(),
                                    of(
                                            Schemas.CloneVolume.class,
                                            "'name':'%s','existOk':true",
                                            clone));
                        });
            }
        }
    }

    private void restoreBackup() {
        List<String> left =
                insist(home, LockInvariants.BACKUPS, "list the backups", LockRun::backupIds);
        if (!left.containsAll(backups)) {
            throw new Violation(
                    LockInvariants.BACKUPS,
                    "of the backups " + backups + ", there are only " + left);
        }
        String id = random.pick(List.copyOf(backups));
        ControlState before = home.state();
        String pool =
                Objects.requireNonNull(
                                before.pools()
                                        .get(
                                                before.volume(home.cluster().volumes().getFirst())
                                                        .pool()))
                        .name();
        insist(
                home,
                LockInvariants.BACKUPS,
                "restore " + id,
                api ->
                        api.backup.restores.restore(
                                of(
                                        Schemas.RestoreBackup.class,
                                        "'repository':'%s','backup':'%s','suffix':'-%s','pool':'%s'",
                                        Operator.NAME,
                                        id,
                                        world.nowNanos(),
                                        pool)));
        while (!home.state().backups().bases().isEmpty()) {
            clients.pause(SimWorld.SECOND);
        }
    }

    /** What the attacker has queued must not undo what the owner sets afterwards. */
    private void strengthenAndWait() {
        int keep = 100;
        ControlState before = home.state();
        setSchedule(
                home,
                Operator.NAME,
                Objects.requireNonNull(before.schedules().get(Operator.NAME)).volumes().stream()
                        .map(before::volume)
                        .filter(volume -> !volume.isTrashed())
                        .map(VolumeRecord::name)
                        .toList(),
                keep);
        setDelay(home, 2 * DELAY_SECONDS);
        for (int i = 0; i < DELAY_SECONDS / 60 + 2; i++) {
            home.cluster()
                    .log()
                    .applySurely(
                            new LockCommand.AdvanceLockClock(
                                    home.state().locks().clockMillis(), 60_000));
        }
        SnapshotSchedule schedule = home.state().schedules().get(Operator.NAME);
        LockSettings settings = home.state().locks().settings();
        if (schedule == null
                || schedule.keep() != keep
                || settings.delaySeconds() != 2 * DELAY_SECONDS) {
            throw new Violation(
                    LockInvariants.DELAYS,
                    "a delayed change has left " + schedule + " and " + settings);
        }
    }

    /** Fails all disks of as many nodes as every locked snapshot must survive. */
    private void failDisks(Site site) {
        LockInvariants checks = Objects.requireNonNull(invariants.get(site));
        int failures =
                checks.locked().stream()
                        .mapToInt(LockInvariants.Locked::failures)
                        .min()
                        .orElseThrow();
        while (checks.locked().stream().anyMatch(each -> checks.holders(each).size() <= failures)) {
            clients.pause(SimWorld.SECOND);
        }
        checks.holders(random.pick(checks.locked())).stream()
                .limit(failures)
                .forEach(node ->
                        site.cluster().disksOf(node).forEach(disk -> disk.fail("I/O error")));
        compareContents(site, true);
    }

    private <T> T insist(Site site, String what, Function<Operations, T> request) {
        return insist(site, "liveness", what, request);
    }

    /** Repeats a request, since a command can be lost at any time. */
    private <T> T insist(
            Site site, String invariant, String what, Function<Operations, T> request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return site.call(clients, request);
            } catch (ControlException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw new Violation(
                            invariant, site + " cannot " + what + ": " + e.getMessage());
                }
                clients.pause(SimWorld.SECOND);
            }
        }
    }
}
