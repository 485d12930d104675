package io.ashlar.simulation.control;

import static io.ashlar.simulation.control.Json.of;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.control.Operations;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.simulation.world.SimRandom;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The {@link HostileAdministrator}'s requests about keys, hosts, peers, channels, layouts and other
 * settings.
 */
final class HostileSettings {
    private static final String HOST = "iqn.2026-01.org.example:thief";
    private static final String NAME = "thief";

    record Request(String kind, Consumer<Operations> send) {}

    private HostileSettings() {}

    static List<Request> requests(
            Site site, SimRandom random, String volume, String snapshot, String pool) {
        boolean flag = random.chance(0.5);
        return Stream.of(
                        ofAccess(flag, random.chance(0.2) ? Operator.PEER : NAME),
                        ofHosts(
                                volume,
                                random.chance(0.3) ? volume + "@" + snapshot : volume,
                                flag),
                        ofLayouts(site, random, pool, flag),
                        ofData(site, volume, pool, flag))
                .flatMap(List::stream)
                .toList();
    }

    /** No channel is used, since the simulation runs no notifier. */
    private static List<Request> ofAccess(boolean flag, String removedPeer) {
        return List.of(
                new Request("rotate keys", api -> api.access.keys.rotate()),
                new Request(
                        "set channel",
                        api ->
                                api.monitoring.channels.set(
                                        NAME,
                                        of(
                                                Schemas.SetChannel.class,
                                                "'urlSecret':'http://127.0.0.1/%s'",
                                                flag))),
                new Request("delete channel", api -> api.monitoring.channels.delete(NAME)),
                new Request(
                        "invite peer",
                        api ->
                                api.mirroring.pairing.invite(
                                        flag ? Operator.PEER : NAME, new Schemas.InvitePeer(null))),
                new Request("remove peer", api -> api.mirroring.pairing.remove(removedPeer, true)),
                new Request(
                        "create project",
                        api ->
                                api.access.projects.create(
                                        of(Schemas.CreateProject.class, "'name':'%s'", NAME))),
                new Request(
                        "cancel change",
                        api ->
                                api.access.locks.show().changes().stream()
                                        .limit(1)
                                        .forEach(change ->
                                                api.access.locks.cancel(
                                                        Long.toString(change.id())))));
    }

    private static List<Request> ofHosts(String volume, String mapped, boolean isReadOnly) {
        var mode = new Schemas.MapVolume(null, isReadOnly ? true : null, null, null);
        return List.of(
                new Request(
                        "map to host",
                        api -> {
                            api.storage.hosts.create(new Schemas.CreateHost(HOST));
                            api.storage.hosts.map(HOST, mapped, mode);
                        }),
                new Request("unmap from host", api -> api.storage.hosts.unmap(HOST, volume)),
                new Request("map to every host", api -> api.storage.hosts.mapToEvery(mapped, mode)),
                new Request("delete host", api -> api.storage.hosts.delete(HOST)),
                new Request(
                        "clear reservations",
                        api -> api.storage.volumes.clearReservations(volume)));
    }

    private static List<Request> ofLayouts(Site site, SimRandom random, String pool, boolean flag) {
        NodeId id = random.pick(site.cluster().nodes());
        String node = Integer.toString(id.value());
        String device = random.pick(site.cluster().disksOf(id)).id().toString();
        String deviceClass = flag ? "hdd" : "ssd";
        return List.of(
                new Request(
                        "set sites",
                        api ->
                                api.cluster.status.nodes().stream()
                                        .filter(each -> flag || each.id() == id.value())
                                        .forEach(each ->
                                                api.cluster.nodes.set(
                                                        Integer.toString(each.id()),
                                                        new Schemas.NodeSettings(
                                                                null,
                                                                null,
                                                                flag ? "north" : "south")))),
                new Request(
                        "set class",
                        api ->
                                api.cluster.devices.set(
                                        node, device, new Schemas.DeviceSettings(deviceClass))),
                new Request(
                        "prefer site",
                        api ->
                                api.cluster.settings.change(
                                        of(
                                                Schemas.Settings.class,
                                                "'preferredSite':'%s'",
                                                flag ? "north" : "south"))),
                new Request(
                        "set failover",
                        api ->
                                api.cluster.settings.change(
                                        of(
                                                Schemas.Settings.class,
                                                "'failover':'%s'",
                                                flag ? "fast" : "standard"))),
                new Request(
                        "create pool in site",
                        api ->
                                api.cluster.pools.create(
                                        of(
                                                Schemas.CreatePool.class,
                                                "'name':'%s','placementGroups':2,'replicas':%s,'sites':['north']",
                                                pool,
                                                flag ? 3 : 1))),
                new Request(
                        "set layout",
                        api ->
                                api.cluster.pools.set(
                                        pool,
                                        of(
                                                Schemas.PoolSettings.class,
                                                "'sites':['%s'],'force':true",
                                                flag ? "north" : "south"))),
                new Request(
                        "compress pool",
                        api ->
                                api.cluster.pools.set(
                                        pool,
                                        of(
                                                Schemas.PoolSettings.class,
                                                "'compression':'%s'",
                                                flag ? "lz4" : "none"))));
    }

    private static List<Request> ofData(Site site, String volume, String pool, boolean flag) {
        return List.of(
                new Request(
                        "use the trash",
                        api -> {
                            api.cluster.settings.change(
                                    of(Schemas.Settings.class, "'trashSeconds':3600"));
                            api.storage.volumes.createOrFind(
                                    of(
                                            Schemas.CreateVolume.class,
                                            "'name':'%s','bytes':65536,'chunkBytes':65536,'pool':'pool','existOk':true",
                                            NAME));
                            api.storage.volumes.delete(NAME, false, false, flag);
                            if (flag) {
                                api.storage.trash.restore(NAME, new Schemas.RestoreVolume(null));
                            } else {
                                api.storage.trash.purge(NAME);
                            }
                        }),
                new Request(
                        "limit pool",
                        api ->
                                api.storage.qos.limitPool(
                                        pool,
                                        of(Schemas.Qos.class, "'iops':%s", flag ? 10 : 10_000))),
                new Request(
                        "finish import",
                        api ->
                                api.storage.imports.finish(
                                        volume,
                                        new Schemas.FinishImport(
                                                streamOf(site, volume), NAME, new UUID(2, 2)))),
                new Request(
                        "set repository",
                        api ->
                                api.backup.repositories.set(
                                        Operator.NAME,
                                        Operator.repository(flag ? "/backups" : "/other"))),
                new Request(
                        "restore",
                        api ->
                                api.backup.backups.backups(Operator.NAME).stream()
                                        .limit(1)
                                        .forEach(backup ->
                                                api.backup.restores.restore(
                                                        of(
                                                                Schemas.RestoreBackup.class,
                                                                "'repository':'%s','backup':'%s','suffix':'-%s','pool':'%s'",
                                                                Operator.NAME,
                                                                backup.id(),
                                                                NAME,
                                                                pool)))));
    }

    private static UUID streamOf(Site site, String volume) {
        return site.state()
                .volumeNamed(volume)
                .map(record -> site.state().imports().running().get(record.id()))
                .map(ImportRecord::stream)
                .orElse(new UUID(0, 0));
    }
}
