package io.ashlar.cli.commands;

import io.ashlar.api.NodeSchemas;
import io.ashlar.cli.client.Views;
import io.ashlar.cli.common.Confirmation;
import io.ashlar.cli.common.Connection;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar device}. */
@Command(name = "device", description = "Replace failed devices.")
public final class DeviceCommand {
    @Command(
            name = "replace",
            description =
                    "Replace a failed device with a new one. The contents of its directory are"
                            + " moved to the subdirectory 'aside-DEVICE', and never deleted;"
                            + " mount a new disk first if the old one is broken. The new device"
                            + " is filled from the other replicas.")
    void replace(
            @Mixin Connection connection,
            @Mixin Confirmation confirmation,
            @Parameters(paramLabel = "NODE", description = "The node's id.") int node,
            @Parameters(
                            paramLabel = "DEVICE",
                            description = "The device's id, as shown by 'ashlar node show'.")
                    UUID device,
            @Option(
                            names = "--force",
                            description =
                                    "Replace it even if it holds the only up-to-date replica of"
                                            + " some data.")
                    boolean force) {
        confirmation.change(
                connection,
                new Confirmation.Action(
                        "set aside what is left on device " + device + " of node " + node, false),
                "POST",
                "/v1/nodes/" + node + "/devices/" + device + "/replace",
                new NodeSchemas.ReplaceDevice(force),
                json ->
                        "device "
                                + Views.of(json, NodeSchemas.DeviceReplaced.class).device()
                                + " takes the place of "
                                + device
                                + " on node "
                                + node
                                + "; 'ashlar status' shows how its copies are made\n");
    }
}
