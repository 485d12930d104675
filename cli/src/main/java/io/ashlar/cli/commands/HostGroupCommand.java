package io.ashlar.cli.commands;

import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Confirmation;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.text.HostGroupText;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code ashlar host-group}. */
@Command(
        name = "host-group",
        description = {
            "Create, list, show and delete host groups, and manage their members.",
            "All hosts of a group see the volumes mapped with 'ashlar volume map --group', under"
                    + " the same LUNs; each may also have its own mappings."
        })
public final class HostGroupCommand {
    private static final String PATH = "/v1/host-groups/";

    @Command(name = "create", description = "Create a host group.")
    void create(
            @Mixin Connection connection,
            @Parameters(paramLabel = "GROUP", description = "Its name.") String group) {
        JsonNode json =
                connection
                        .client()
                        .change("POST", "/v1/host-groups", new Schemas.CreateHostGroup(group));
        connection.print(json, () -> "host group " + group + " created\n");
    }

    @Command(name = "list", description = "List the host groups.")
    void list(@Mixin Connection connection) {
        JsonNode json = connection.client().get("/v1/host-groups");
        connection.print(
                json,
                () ->
                        HostGroupText.groups(
                                List.of(ClusterClient.convert(json, Schemas.HostGroup[].class))));
    }

    @Command(name = "show", description = "Show a group's hosts and mappings.")
    void show(
            @Mixin Connection connection,
            @Parameters(paramLabel = "GROUP", description = "Its name.") String group) {
        JsonNode json = connection.client().get(PATH + ClusterClient.segment(group));
        connection.print(
                json,
                () -> HostGroupText.group(ClusterClient.convert(json, Schemas.HostGroup.class)));
    }

    @Command(
            name = "add",
            description = "Add a host to a group; the group's LUNs must be free on the host.")
    void add(
            @Mixin Connection connection,
            @Parameters(paramLabel = "GROUP", description = "The group.") String group,
            @Parameters(paramLabel = "HOST", description = "The host's initiator name.")
                    String host) {
        JsonNode json = connection.client().change("PUT", member(group, host), null);
        connection.print(json, () -> host + " is in host group " + group + "\n");
    }

    @Command(
            name = "remove",
            description = "Remove a host from a group; it loses access to the group's volumes.")
    void remove(
            @Mixin Connection connection,
            @Mixin Confirmation confirmation,
            @Parameters(paramLabel = "GROUP", description = "The group.") String group,
            @Parameters(paramLabel = "HOST", description = "The host's initiator name.")
                    String host) {
        confirmation.change(
                connection,
                new Confirmation.Action(
                        "take from host " + host + " what it sees by group " + group, false),
                "DELETE",
                member(group, host),
                null,
                _ -> host + " is not in host group " + group + " any more\n");
    }

    @Command(
            name = "delete",
            description = "Delete a group that has no mappings; its hosts are kept.")
    void delete(
            @Mixin Connection connection,
            @Mixin Confirmation confirmation,
            @Parameters(paramLabel = "GROUP", description = "Its name.") String group) {
        confirmation.change(
                connection,
                new Confirmation.Action("forget host group " + group, false),
                "DELETE",
                PATH + ClusterClient.segment(group),
                null,
                _ -> "host group " + group + " deleted\n");
    }

    private static String member(String group, String host) {
        return PATH + ClusterClient.segment(group) + "/hosts/" + ClusterClient.segment(host);
    }
}
