package io.ashlar.simulation.control;

import static io.ashlar.simulation.control.Json.of;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Maps, regroups, fences, rolls back, shrinks and deletes at random, without regard for what hosts
 * are doing. Its methods block.
 */
final class CarelessAdministrator {
    private static final List<String> VOLUMES = List.of("a", "b", "c");
    private static final List<String> GROUPS = List.of("test", "prod");

    /** After this, a request that has failed can no longer take effect. */
    private static final long SETTLE_NANOS = 60 * SimWorld.SECOND;

    private record Request(String name, Consumer<Operations> send) {}

    private final Site site;
    private final List<String> hosts;
    private final SimScheduler scheduler;
    private final SimRandom random;
    private final ViewInvariant invariant;
    private final SortedSet<String> refused = new TreeSet<>();
    private int snapshots;

    CarelessAdministrator(
            Site site,
            List<String> hosts,
            SimScheduler scheduler,
            SimRandom random,
            ViewInvariant invariant) {
        this.site = site;
        this.hosts = hosts;
        this.scheduler = scheduler;
        this.random = random;
        this.invariant = invariant;
    }

    /** The kinds of requests that were refused for a stale view. */
    SortedSet<String> refused() {
        return refused;
    }

    void setUp() {
        for (String group : GROUPS) {
            site.ensure(
                    scheduler,
                    "create " + group,
                    state -> state.hostGroups().containsKey(group),
                    api -> api.storage.hostGroups.create(new Schemas.CreateHostGroup(group)));
        }
    }

    void step() {
        Request request = next();
        boolean isRefused =
                send(request, random.chance(0.2) ? ViewPolicy.KEEP_OUT : ViewPolicy.REFUSE);
        if (isRefused) {
            refused.add(request.name());
        }
        if (isRefused && random.chance(0.1)) {
            invariant.beginOverride();
            send(request, ViewPolicy.ASSUME_DETACHED);
            invariant.endOverride();
        }
    }

    /** Returns whether it was refused for a stale view. */
    private boolean send(Request request, ViewPolicy wanted) {
        ViewPolicy policy =
                wanted == ViewPolicy.KEEP_OUT && !request.name().equals("map")
                        ? ViewPolicy.REFUSE
                        : wanted;
        SimWorld world = site.cluster().world();
        try {
            site.call(
                    scheduler,
                    api ->
                            ControlAccess.under(
                                    policy,
                                    () -> {
                                        request.send().accept(api);
                                        return true;
                                    }));
            world.trace("%s under %s", request.name(), policy);
            return false;
        } catch (ControlException e) {
            world.trace("%s under %s: %s", request.name(), policy, e.failure().message());
            boolean isRefused = e.failure().code().equals("stale_view");
            if (policy == ViewPolicy.ASSUME_DETACHED && !isRefused) {
                scheduler.pause(SETTLE_NANOS);
            }
            return isRefused;
        }
    }

    private Request next() {
        String volume = random.pick(VOLUMES);
        String host = random.pick(hosts);
        String group = random.pick(GROUPS);
        var mapping =
                new Schemas.MapVolume(
                        random.chance(0.4) ? random.nextInt(3) : null, null, null, null);
        if (!site.state().hosts().containsKey(host) && random.chance(0.5)) {
            return new Request(
                    "create host", api -> api.storage.hosts.create(new Schemas.CreateHost(host)));
        }
        if (site.state().volumeNamed(volume).isEmpty()) {
            var creation =
                    of(
                            Schemas.CreateVolume.class,
                            "'name':'%s','bytes':65536,'pool':'pool'",
                            volume);
            return random.chance(0.5)
                    ? new Request("create", api -> api.storage.volumes.create(creation))
                    : new Request(
                            "restore",
                            api ->
                                    api.storage.trash.restore(
                                            volume, new Schemas.RestoreVolume(null)));
        }
        boolean isFinal = random.chance(0.5);
        return switch (random.nextInt(25)) {
            case 0, 1, 2, 3 ->
                    new Request("map", api -> api.storage.hosts.map(host, volume, mapping));
            case 4, 5, 6, 7 -> new Request("unmap", api -> api.storage.hosts.unmap(host, volume));
            case 8 ->
                    new Request(
                            "map to group",
                            api -> api.storage.hostGroups.map(group, volume, mapping));
            case 9 ->
                    new Request(
                            "unmap from group", api -> api.storage.hostGroups.unmap(group, volume));
            case 10, 11 -> new Request("join", api -> api.storage.hostGroups.add(group, host));
            case 12, 13 -> new Request("leave", api -> api.storage.hostGroups.remove(group, host));
            case 14 ->
                    new Request("map to all", api -> api.storage.hosts.mapToEvery(volume, mapping));
            case 15 ->
                    new Request("unmap from all", api -> api.storage.hosts.unmapFromEvery(volume));
            case 16 -> new Request("fence", api -> api.storage.hosts.fence(host));
            case 17, 18, 19 -> new Request("unfence", api -> api.storage.hosts.unfence(host));
            case 20 -> new Request("delete host", api -> api.storage.hosts.delete(host));
            case 21 ->
                    new Request(
                            "delete",
                            api -> api.storage.volumes.delete(volume, false, isFinal, false));
            case 22 -> shrink(volume);
            default -> rollBackOrSnapshot(volume);
        };
    }

    private Request shrink(String volume) {
        long bytes = site.state().volumeNamed(volume).orElseThrow().bytes();
        var smaller = new Schemas.ResizeVolume(null, Math.max(4096, bytes - 4096), true, true);
        return new Request(
                "shrink", api -> api.storage.resizes.resize(volume, smaller, () -> false));
    }

    private Request rollBackOrSnapshot(String volume) {
        List<SnapshotRecord> taken =
                List.copyOf(
                        site.state()
                                .volumeNamed(volume)
                                .orElseThrow()
                                .layers()
                                .snapshots()
                                .values());
        if (taken.isEmpty()) {
            var snapshot =
                    of(
                            Schemas.CreateSnapshot.class,
                            "'name':'s%s','volumes':['%s']",
                            snapshots++,
                            volume);
            return new Request("snapshot", api -> api.storage.snapshots.createOrFind(snapshot));
        }
        var discarding = new Schemas.RollBack(null, random.chance(0.7) ? true : null);
        String name = random.pick(taken).name();
        return new Request(
                "roll back", api -> api.storage.snapshots.rollBack(volume, name, discarding));
    }
}
