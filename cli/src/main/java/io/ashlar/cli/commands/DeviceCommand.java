package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.DeviceNames;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.CliException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** {@code ashlar device}. */
@Command(
        name = "device",
        description = "Drain devices, set their class, and replace failed ones.",
        addMethodSubcommands = false)
public final class DeviceCommand {
    private static final String DEVICE_HELP =
            "The device's directory, its disk's serial number, or its id, as shown by 'ashlar node show'.";

    /** A device, and how messages name it. */
    private record Named(UUID id, String name, boolean isFailed) {}

    /** A large disk has several devices. An id names one, and needs no answer from its node. */
    private static List<Named> find(Connection connection, int node, String text) {
        List<Schemas.Device> devices = connection.call(Api.showNode(node)).devices();
        String directory = text.replaceAll("(?<=.)/+$", "");
        List<Schemas.Device> found =
                devices.stream()
                        .filter(each ->
                                text.equalsIgnoreCase(each.id().toString())
                                        || isIn(directory, each)
                                        || DeviceNames.serialsOf(each).contains(text))
                        .toList();
        if (!found.isEmpty()) {
            return found.stream()
                    .map(each ->
                            new Named(
                                    each.id(),
                                    "device " + DeviceNames.of(each) + " of node " + node,
                                    each.failure() != null))
                    .toList();
        }
        try {
            return List.of(
                    new Named(UUID.fromString(text), "device " + text + " of node " + node, false));
        } catch (IllegalArgumentException _) {
            throw connection.usage(
                    "node %s reports no device with the directory, serial number or id '%s'; 'ashlar node show %s' lists its devices"
                            .formatted(node, text, node));
        }
    }

    private static boolean isIn(String directory, Schemas.Device device) {
        return device.directory() != null
                && device.directory().matches(Pattern.quote(directory) + "(/part-[0-9]+)?");
    }

    /** Prints one result as it is, and several as an array. */
    private static void changeAll(
            Connection connection,
            List<Named> devices,
            Function<UUID, Call<?>> change,
            String result) {
        ArrayNode replies = JsonNodeFactory.instance.arrayNode();
        devices.forEach(each -> replies.add(connection.send(change.apply(each.id)).json()));
        connection.print(
                devices.size() == 1 ? replies.get(0) : replies,
                () ->
                        devices.stream()
                                .map(each -> each.name + " " + result + "\n")
                                .collect(Collectors.joining()));
    }

    private static Named findOneToReplace(Connection connection, int node, String text) {
        List<Named> all = find(connection, node, text);
        List<Named> failed = all.stream().filter(Named::isFailed).toList();
        List<Named> found = failed.isEmpty() ? all : failed;
        if (found.size() > 1) {
            throw connection.usage(
                    "node %s has several devices on %s; give the id of one: %s"
                            .formatted(node, text, found.stream().map(Named::id).toList()));
        }
        return found.getFirst();
    }

    @Command(
            name = "drain",
            description = {
                "Move all replicas off a device, to the other devices of its node.",
                "They stay in sync meanwhile. The disk can be removed when 'ashlar node show' says 'drained'."
            })
    void drain(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "The node's id.") int node,
            @Parameters(paramLabel = "DEVICE", description = DEVICE_HELP) String device) {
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
            @Parameters(paramLabel = "DEVICE", description = DEVICE_HELP) String device) {
        setState(connection, node, device, "ACTIVE", "is active");
    }

    @Command(
            name = "set",
            description = {
                "Set a device's class.",
                "Replicas and fragments of pools that need another class are moved off it."
            })
    void set(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NODE", description = "The node's id.") int node,
            @Parameters(paramLabel = "DEVICE", description = DEVICE_HELP) String device,
            @Option(
                            names = "--class",
                            paramLabel = "nvme|ssd|hdd|auto",
                            required = true,
                            description =
                                    "'auto' is the class in the node's configuration, or else the detected one.")
                    String deviceClass) {
        changeAll(
                connection,
                find(connection, node, device),
                id -> Api.setDevice(node, id, new Schemas.DeviceSettings(deviceClass)),
                "has class " + deviceClass);
    }

    private static void setState(
            Connection connection, int node, String device, String state, String result) {
        changeAll(
                connection,
                find(connection, node, device),
                id -> Api.setDeviceState(node, id, new Schemas.DeviceState(state)),
                result);
    }

    @Command(
            name = "replace",
            description =
                    "Replace a failed device with a new one. The contents of its directory are"
                            + " moved to the subdirectory 'aside-DEVICE', except payloads whose index is lost;"
                            + " mount a new disk first if the old one is broken. The new device"
                            + " is filled from the other replicas.")
    void replace(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NODE", description = "The node's id.") int node,
            @Parameters(paramLabel = "DEVICE", arity = "0..1", description = DEVICE_HELP)
                    @Nullable String device,
            @Option(
                            names = "--index",
                            paramLabel = "DIRECTORY",
                            description =
                                    "Instead of DEVICE: all failed devices whose index was on the disk that is mounted there.")
                    @Nullable Path index,
            @Option(
                            names = "--force",
                            description =
                                    "Replace it even if it may hold the last replica of some data.")
                    boolean force,
            @Option(
                            names = "--wipe",
                            description =
                                    "Delete the data of a foreign device, which belongs to another history than the cluster. Without DEVICE: of all foreign devices of the node.")
                    boolean wipe,
            @Option(
                            names = "--accept-loss",
                            paramLabel = "VOLUME",
                            split = ",",
                            description =
                                    "With --wipe: the volumes that it may have data of. A final * matches any text.")
                    @Nullable List<String> volumes) {
        var request =
                new Schemas.ReplaceDevice(force, volumes == null && wipe ? List.of() : volumes);
        if (volumes != null && !wipe) {
            throw connection.usage("--accept-loss needs --wipe");
        }
        if (wipe && index == null) {
            wipeAll(connection, node, device, request);
        } else if (device != null && index == null) {
            Named found = findOneToReplace(connection, node, device);
            connection.change(
                    Action.of("set aside what is left on " + found.name),
                    Api.replaceDevice(node, found.id, request),
                    result -> replaced(node, result));
        } else if (device == null && index != null && !wipe) {
            replaceWithIndex(connection, node, index, request);
        } else {
            throw connection.usage("give either DEVICE or --index");
        }
    }

    private static void wipeAll(
            ConfirmingConnection connection,
            int node,
            @Nullable String device,
            Schemas.ReplaceDevice request) {
        List<UUID> named =
                device == null
                        ? List.of()
                        : find(connection, node, device).stream().map(Named::id).toList();
        List<Schemas.Device> foreign =
                connection.call(Api.showNode(node)).devices().stream()
                        .filter(each ->
                                Boolean.TRUE.equals(each.foreign())
                                        && (device == null || named.contains(each.id())))
                        .toList();
        if (foreign.isEmpty()) {
            throw CliException.failed(
                    "node %s reports no such foreign device; see 'ashlar node show %1$s'"
                            .formatted(node));
        }
        String what = foreign.stream().map(DeviceNames::of).collect(Collectors.joining(", "));
        replaceAll(
                connection,
                node,
                foreign.stream().map(Schemas.Device::id).toList(),
                Action.deleting("delete all data on node %s in %s".formatted(node, what)),
                request);
    }

    private static void replaceWithIndex(
            ConfirmingConnection connection, int node, Path index, Schemas.ReplaceDevice request) {
        List<UUID> devices =
                connection.call(Api.showNode(node)).devices().stream()
                        .filter(each ->
                                each.failure() != null
                                        && each.indexDirectory() != null
                                        && index.normalize()
                                                .equals(Path.of(each.indexDirectory()).getParent()))
                        .map(Schemas.Device::id)
                        .toList();
        if (devices.isEmpty()) {
            throw CliException.failed(
                    "node %s reports no failed device with its index in %s; see 'ashlar node show %s'"
                            .formatted(node, index, node));
        }
        replaceAll(
                connection,
                node,
                devices,
                Action.of("format the devices %s of node %s".formatted(devices, node)),
                request);
    }

    /** Replaces none unless all may be replaced. */
    private static void replaceAll(
            ConfirmingConnection connection,
            int node,
            List<UUID> devices,
            Action action,
            Schemas.ReplaceDevice request) {
        ClusterClient client = connection.client();
        devices.forEach(each -> client.send(Api.replaceDevice(node, each, request).dryRun()));
        ArrayNode results = JsonNodeFactory.instance.arrayNode();
        if (!connection
                .confirmation()
                .proceeds(action, would -> connection.print(results, () -> would))) {
            return;
        }
        devices.forEach(
                each -> results.add(client.send(Api.replaceDevice(node, each, request)).json()));
        connection.print(
                results,
                () ->
                        results.valueStream()
                                .map(json ->
                                        ClusterClient.convert(json, Schemas.DeviceReplaced.class))
                                .map(result -> replaced(node, result))
                                .collect(Collectors.joining()));
    }

    private static String replaced(int node, Schemas.DeviceReplaced result) {
        return "device %s replaces %s on node %s; 'ashlar status' shows the rebuild\n"
                .formatted(result.device(), result.failed(), node);
    }
}
