package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.StaleViewOption;
import io.ashlar.cli.text.HostGroupText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ashlar host-group}. */
@Command(
        name = "host-group",
        description = {
            "Create, list, show and delete host groups, and manage their members.",
            "All hosts of a group see the volumes mapped with 'ashlar volume map --group', under"
                    + " the same LUNs; each may also have its own mappings."
        },
        addMethodSubcommands = false)
public final class HostGroupCommand {

    @Command(name = "create", description = "Create a host group.")
    void create(
            @Mixin Connection connection,
            @Parameters(paramLabel = "GROUP", description = "Its name.") String group) {
        connection.print(
                Api.createHostGroup(new Schemas.CreateHostGroup(group)),
                "host group " + group + " created\n");
    }

    @Command(name = "list", description = "List the host groups.")
    void list(@Mixin Connection connection) {
        connection.print(Api.listHostGroups(), HostGroupText::groups);
    }

    @Command(name = "show", description = "Show a group's hosts and mappings.")
    void show(
            @Mixin Connection connection,
            @Parameters(paramLabel = "GROUP", description = "Its name.") String group) {
        connection.print(Api.showHostGroup(group), HostGroupText::group);
    }

    @Command(
            name = "add",
            description = "Add a host to a group; the group's LUNs must be free on the host.")
    void add(
            @Mixin Connection connection,
            @Parameters(paramLabel = "GROUP", description = "The group.") String group,
            @Parameters(paramLabel = "HOST", description = "The host's initiator name.")
                    String host,
            @Mixin StaleViewOption staleViews) {
        var reply = connection.send(staleViews.applyTo(Api.joinHostGroup(group, host)));
        connection.print(reply, _ -> host + " is in host group " + group + "\n");
        connection.warn(reply.value().notes());
    }

    @Command(
            name = "remove",
            description = "Remove a host from a group; it loses access to the group's volumes.")
    void remove(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "GROUP", description = "The group.") String group,
            @Parameters(paramLabel = "HOST", description = "The host's initiator name.")
                    String host,
            @Mixin StaleViewOption staleViews) {
        connection.change(
                Action.of("take from host " + host + " what it sees by group " + group),
                staleViews.applyTo(Api.leaveHostGroup(group, host)),
                host + " is not in host group " + group + " any more\n");
    }

    @Command(
            name = "delete",
            description = "Delete a group that has no mappings; its hosts are kept.")
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "GROUP", description = "Its name.") String group) {
        connection.change(
                Action.of("forget host group " + group),
                Api.deleteHostGroup(group),
                "host group " + group + " deleted\n");
    }
}
