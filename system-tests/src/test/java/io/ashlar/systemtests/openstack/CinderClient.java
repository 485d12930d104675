package io.ashlar.systemtests.openstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.JsonApi;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Cinder's operations by its REST API. Each waits until the operation has ended. */
record CinderClient(JsonApi api) {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** A volume, a group, or a snapshot of either. */
    record Item(String kind, String id) {
        String path() {
            return "/" + kind + "s/" + id;
        }
    }

    /** Creates a volume type that allows multi-attach; with back-end QoS, if any is given. */
    String type(String backend, Map<String, String> qos) throws Exception {
        Map<String, String> extra =
                Map.of("volume_backend_name", backend, "multiattach", "<is> True");
        String name = UUID.randomUUID().toString();
        String type =
                id(
                        api.post(
                                        "/types",
                                        Map.of(
                                                "volume_type",
                                                Map.of("name", name, "extra_specs", extra)))
                                .path("volume_type"));
        if (!qos.isEmpty()) {
            Map<String, String> fields = new HashMap<>(qos);
            fields.putAll(Map.of("name", name, "consumer", "back-end"));
            String spec = id(api.post("/qos-specs", Map.of("qos_specs", fields)).path("qos_specs"));
            api.get("/qos-specs/" + spec + "/associate?vol_type_id=" + type);
        }
        return type;
    }

    private static String id(JsonNode object) {
        return object.path("id").asString();
    }

    /** Returns when the creation has succeeded or failed. */
    Item submit(String path, String kind, Map<String, ?> fields) throws Exception {
        Item item = new Item(kind, id(api.post(path, Map.of(kind, fields)).path(kind)));
        settle(item);
        return item;
    }

    Item create(String path, String kind, Map<String, ?> fields) throws Exception {
        Item item = submit(path, kind, fields);
        assertThat(status(item)).as("the new %s", item).isEqualTo("available");
        return item;
    }

    Item volume(String type, int gib) throws Exception {
        return create("/volumes", "volume", Map.of("volume_type", type, "size", gib));
    }

    Item cloneOf(Item source, int gib) throws Exception {
        String field = source.kind.equals("volume") ? "source_volid" : "snapshot_id";
        return create("/volumes", "volume", Map.of(field, source.id, "size", gib));
    }

    Item snapshot(Item volume) throws Exception {
        return create("/snapshots", "snapshot", Map.of("volume_id", volume.id));
    }

    /**
     * @param field that names the source in the request
     */
    Item groupFrom(String field, Item source) throws Exception {
        Map<String, ?> action = Map.of("create-from-src", Map.of(field, source.id));
        var group = new Item("group", id(api.post("/groups/action", action).path("group")));
        assertThat(settle(group)).as("the new %s", group).isEqualTo("available");
        return group;
    }

    /** With its volumes. */
    void deleteGroup(Item group) throws Exception {
        assertThat(act(group, "delete", Map.of("delete-volumes", true))).isEqualTo("deleted");
    }

    JsonNode show(Item item) throws IOException, InterruptedException {
        return api.get(item.path()).path(item.kind);
    }

    /** Cinder's status, or "deleted". */
    String status(Item item) throws IOException, InterruptedException {
        try {
            return show(item).path("status").asString();
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains("itemNotFound")) {
                return "deleted";
            }
            throw e;
        }
    }

    /** Returns the status in which the running operation ends. */
    private String settle(Item item) throws Exception {
        Waiting.until(
                "the operation on " + item + " ends",
                TIMEOUT,
                () -> status(item).matches("available|in-use|deleted|error.*"));
        return status(item);
    }

    /** Returns the resulting status. */
    String act(Item item, String action, Map<String, ?> fields) throws Exception {
        api.post(item.path() + "/action", Map.of(action, fields));
        return settle(item);
    }

    void extend(Item volume, int gib) throws Exception {
        act(volume, "os-extend", Map.of("new_size", gib));
        assertThat(show(volume).path("size").asInt()).isEqualTo(gib);
    }

    /** Returns the resulting status. */
    String tryDelete(Item item) throws Exception {
        api.delete(item.path());
        return settle(item);
    }

    void delete(Item... items) throws Exception {
        for (Item item : items) {
            assertThat(tryDelete(item)).as("%s", item).isEqualTo("deleted");
        }
    }

    /** Attaches a volume to a new instance on this host, with the calls that Nova makes. */
    Attachment attach(Item volume, Map<String, ?> host) throws Exception {
        Map<String, ?> reservation =
                Map.of("volume_uuid", volume.id, "instance_uuid", UUID.randomUUID().toString());
        String id =
                id(api.post("/attachments", Map.of("attachment", reservation)).path("attachment"));
        String path = "/attachments/" + id;
        JsonNode updated = api.send("PUT", path, Map.of("attachment", Map.of("connector", host)));
        api.post(path + "/action", Map.of("os-complete", Map.of()));
        return new Attachment(id, host, updated.path("attachment").path("connection_info"));
    }

    void detach(Attachment... attachments) throws IOException, InterruptedException {
        for (Attachment attachment : attachments) {
            api.delete("/attachments/" + attachment.id());
        }
    }

    /** What the scheduler knows about a back end; a missing node if nothing. */
    JsonNode capabilities(String backend) throws IOException, InterruptedException {
        return api.get("/scheduler-stats/get_pools?detail=true")
                .path("pools")
                .valueStream()
                .map(pool -> pool.path("capabilities"))
                .filter(pool -> pool.path("volume_backend_name").asString().equals(backend))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}
