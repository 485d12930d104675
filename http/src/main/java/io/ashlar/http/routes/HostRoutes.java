package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;

/** Hosts, host groups, their secrets, mappings and paths. */
final class HostRoutes {
    private HostRoutes() {}

    static void add(Routes routes, Operations ops) {
        String host = "/v1/hosts/{host}";
        routes.named("/v1/hosts", r -> ops.hosts.list(), Schemas.Host::name);
        routes.create("/v1/hosts", (r, p) -> ops.hosts.create(r.body(Schemas.CreateHost.class)));
        routes.get(host, (r, p) -> ops.hosts.show(p.get("host")));
        routes.delete(host, (r, p) -> ops.hosts.delete(p.get("host")));
        routes.add(
                "PUT",
                host + "/nqns/{nqn}",
                (r, p) -> ops.hosts.addNqn(p.get("host"), p.get("nqn"), r.flag("force")));
        routes.add(
                "DELETE",
                host + "/nqns/{nqn}",
                (r, p) -> ops.hosts.removeNqn(p.get("host"), p.get("nqn")));
        routes.add(
                "PUT",
                host + "/settings",
                (r, p) -> ops.hosts.set(p.get("host"), r.body(Schemas.HostSettings.class)));
        routes.add("PUT", host + "/fence", (r, p) -> ops.hosts.fence(p.get("host"), true));
        routes.add("DELETE", host + "/fence", (r, p) -> ops.hosts.fence(p.get("host"), false));

        routes.add(
                "PUT",
                host + "/chap",
                (r, p) ->
                        ops.hostSecrets.setChap(
                                p.get("host"), r.body(Schemas.HostChap.class), r.flag("force")));
        routes.add(
                "DELETE",
                host + "/chap",
                (r, p) -> ops.hostSecrets.removeChap(p.get("host"), r.flag("force")));
        routes.add(
                "PUT",
                host + "/dhchap",
                (r, p) ->
                        ops.hostSecrets.setDhchap(
                                p.get("host"), r.body(Schemas.HostDhchap.class), r.flag("force")));
        routes.add(
                "DELETE",
                host + "/dhchap",
                (r, p) -> ops.hostSecrets.removeDhchap(p.get("host"), r.flag("force")));
        routes.add(
                "PUT",
                host + "/tls",
                (r, p) ->
                        ops.hostSecrets.setTls(
                                p.get("host"), r.body(Schemas.HostTls.class), r.flag("force")));
        routes.add(
                "DELETE",
                host + "/tls",
                (r, p) -> ops.hostSecrets.removeTls(p.get("host"), r.flag("force")));

        routes.named("/v1/mappings", r -> ops.hosts.mappings(), m -> m.host() + " " + m.volume());
        routes.add(
                "PUT",
                host + "/volumes/{volume}",
                (r, p) ->
                        ops.hosts.map(
                                p.get("host"), p.get("volume"), r.body(Schemas.MapVolume.class)));
        routes.delete(
                host + "/volumes/{volume}",
                (r, p) -> ops.hosts.unmap(p.get("host"), p.get("volume")));
        routes.add(
                "PUT",
                "/v1/volumes/{volume}/any-host",
                (r, p) -> ops.hosts.mapToEvery(p.get("volume"), r.body(Schemas.MapVolume.class)));
        routes.delete(
                "/v1/volumes/{volume}/any-host",
                (r, p) -> ops.hosts.unmapFromEvery(p.get("volume")));

        String group = "/v1/host-groups/{group}";
        routes.named("/v1/host-groups", r -> ops.hostGroups.list(), Schemas.HostGroup::name);
        routes.create(
                "/v1/host-groups",
                (r, p) -> ops.hostGroups.create(r.body(Schemas.CreateHostGroup.class)));
        routes.get(group, (r, p) -> ops.hostGroups.show(p.get("group")));
        routes.delete(group, (r, p) -> ops.hostGroups.delete(p.get("group")));
        routes.add(
                "PUT",
                group + "/hosts/{host}",
                (r, p) -> ops.hostGroups.add(p.get("group"), p.get("host")));
        routes.delete(
                group + "/hosts/{host}",
                (r, p) -> ops.hostGroups.remove(p.get("group"), p.get("host")));
        routes.add(
                "PUT",
                group + "/volumes/{volume}",
                (r, p) ->
                        ops.hostGroups.map(
                                p.get("group"), p.get("volume"), r.body(Schemas.MapVolume.class)));
        routes.delete(
                group + "/volumes/{volume}",
                (r, p) -> ops.hostGroups.unmap(p.get("group"), p.get("volume")));

        routes.get("/v1/paths", (r, p) -> ops.paths.all());
        routes.get("/v1/local/paths", (r, p) -> ops.paths.local());
    }
}
