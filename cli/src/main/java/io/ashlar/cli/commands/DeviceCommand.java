package io.ashlar.cli.commands;

import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Confirmation;
import io.ashlar.cli.client.Connection;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code ashlar device}. */
@Command(name = "device", description = "Drain devices, set their class, and replace failed ones.")
public final class DeviceCommand {
    private static final String DEVICE_HELP = "The device's id, as shown by 'ashlar node show'.";

    @Command(
            name = "drain",
            description = {
                "Move all replicas off a device, to the other devices of its node.",
                "They stay in sync meanwhile. The disk can be removed when 'ashlar node show' says 'drained'."
            })
    void drain(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "The node's id.") int node,
            @Parameters(paramLabel = "DEVICE", description = DEVICE_HELP) UUID device) {
        setState(
                connection,
                node,
                device,
                "DRAINING",
                "drains; 'ashlar node show " + node + "' shows what is left");
    }

    @Command(
            name = "uncordon",
            description = "End the drain of a device, so that it gets its share of data again.")
    void uncordon(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "The node's id.") int node,
            @Parameters(paramLabel = "DEVICE", description = DEVICE_HELP) UUID device) {
        setState(connection, node, device, "ACTIVE", "is active");
    }

    @Command(
            name = "set",
            description = {
                "Set a device's class.",
                "Replicas and fragments of pools that need another class then leave it."
            })
    void set(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "The node's id.") int node,
            @Parameters(paramLabel = "DEVICE", description = DEVICE_HELP) UUID device,
            @Option(
                            names = "--class",
                            paramLabel = "nvme|ssd|hdd|auto",
                            required = true,
                            description =
                                    "'auto' is the class in the node's configuration, or else the detected one.")
                    String deviceClass) {
        JsonNode json =
                connection
                        .client()
                        .change(
                                "PUT",
                                "/v1/nodes/" + node + "/devices/" + device + "/settings",
                                new Schemas.DeviceSettings(deviceClass));
        connection.print(
                json,
                () -> "device " + device + " of node " + node + " has class " + deviceClass + "\n");
    }

    private static void setState(
            Connection connection, int node, UUID device, String state, String result) {
        JsonNode json =
                connection
                        .client()
                        .change(
                                "PUT",
                                "/v1/nodes/" + node + "/devices/" + device + "/state",
                                new Schemas.DeviceState(state));
        connection.print(json, () -> "device " + device + " of node " + node + " " + result + "\n");
    }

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
            @Parameters(paramLabel = "DEVICE", description = DEVICE_HELP) UUID device,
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
                new Schemas.ReplaceDevice(force),
                json ->
                        "device "
                                + ClusterClient.convert(json, Schemas.DeviceReplaced.class).device()
                                + " takes the place of "
                                + device
                                + " on node "
                                + node
                                + "; 'ashlar status' shows the rebuild\n");
    }
}
