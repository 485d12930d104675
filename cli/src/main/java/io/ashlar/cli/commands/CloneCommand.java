package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.Reply;
import io.ashlar.cli.client.SnapshotName;
import io.ashlar.cli.client.StaleViewOption;
import io.ashlar.cli.common.CliException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code ashlar volume clone}. */
@Command(
        name = "clone",
        description = {
            "Create volumes as clones of a snapshot, or of a volume as it is now, and map them.",
            "A clone is writable immediately, and shares unmodified data with its source. Several clones of a volume are taken one after the other; for identical ones, clone a snapshot.",
            "With several names, -o json prints an array."
        })
final class CloneCommand implements Runnable {
    @Mixin private final Connection connection = new Connection();
    @Mixin private final LabelOptions labels = new LabelOptions();
    @Mixin private final StaleViewOption staleViews = new StaleViewOption();

    @Parameters(index = "0", paramLabel = "VOLUME[@SNAPSHOT]", description = "The source.")
    private String source = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "NAME",
            description = "The name of each clone.")
    private List<String> names = List.of();

    @Option(names = "--host", paramLabel = "HOST", description = "Map each to this host.")
    private @Nullable String host;

    @Option(names = "--group", paramLabel = "GROUP", description = "Map each to this host group.")
    private @Nullable String group;

    @Option(names = "--any-host", description = "Map each to every host.")
    private boolean anyHost;

    @Option(
            names = "--lun",
            paramLabel = "LUN",
            description =
                    "The LUN of a single clone; default: the lowest free one for which no host may have a stale device.")
    private @Nullable Integer lun;

    @Option(
            names = "--flatten",
            description =
                    "Also start a job that copies the shared data; see 'ashlar volume flatten'.")
    private boolean flatten;

    @Option(
            names = {"-s", "--size"},
            paramLabel = "SIZE",
            description = "The size of each; default: that of the source.")
    private @Nullable String size;

    @Override
    public void run() {
        MappingTarget target =
                host == null && group == null
                        ? null
                        : MappingTarget.of(connection, host, group, anyHost);
        checkArguments();
        if (target != null) {
            target.checkExists(connection);
        }
        if (names.size() > 1) {
            names.forEach(name -> connection.send(cloning(name).dryRun()));
        }
        ArrayNode clones = JsonNodeFactory.instance.arrayNode();
        boolean hasChanged = false;
        for (String name : names) {
            try {
                Reply<Schemas.Volume> clone = connection.send(cloning(name));
                hasChanged = true;
                complete(name, clone, target);
                clones.add(clone.json());
            } catch (CliException e) {
                throw hasChanged
                        ? e.withAdvice(
                                "the command stopped at volume "
                                        + name
                                        + "; repeat it with --exist-ok")
                        : e;
            }
        }
        connection.print(names.size() == 1 ? clones.get(0) : clones, () -> "");
    }

    private void checkArguments() {
        if (lun != null && host == null && group == null && !anyHost) {
            throw connection.usage("--lun requires --any-host, --host or --group");
        }
        if (lun != null && names.size() > 1) {
            throw connection.usage("--lun is for a single clone; leave it out");
        }
        if (Set.copyOf(names).size() < names.size()) {
            throw connection.usage("a name is given twice");
        }
    }

    private Call<Schemas.Volume> cloning(String name) {
        var request =
                new Schemas.CloneVolume(
                        name,
                        anyHost,
                        anyHost ? lun : null,
                        size,
                        null,
                        labels.labels(connection),
                        labels.existOk());
        if (!source.contains("@")) {
            return staleViews.applyTo(Api.cloneVolumeDirectly(source, request));
        }
        try {
            SnapshotName snapshot = new SnapshotName.Converter().convert(source);
            return staleViews.applyTo(Api.cloneVolume(snapshot.volume(), snapshot.name(), request));
        } catch (TypeConversionException e) {
            throw connection.usage(String.valueOf(e.getMessage()));
        }
    }

    /** Maps, flattens and reports a new clone. Adds the mappings to its JSON. */
    private void complete(
            String name, Reply<Schemas.Volume> clone, @Nullable MappingTarget target) {
        String mapped = VolumeCommand.seenBy(clone.value());
        if (target != null) {
            var request = new Schemas.MapVolume(lun, null, null, null);
            JsonNode mapping =
                    connection.send(staleViews.applyTo(target.map(name, request))).json();
            mapped = "; " + target.sees("it", mapping) + "\n";
            if (!connection.isForPeople() && clone.json() instanceof ObjectNode volume) {
                volume.set(
                        "mappings", connection.send(Api.showVolume(name)).json().get("mappings"));
            }
        }
        if (flatten) {
            startFlatten(name);
        }
        if (connection.isForPeople()) {
            connection.write("volume " + name + " is a clone of " + source + mapped);
        }
        connection.warn(clone.value().notes());
    }

    private void startFlatten(String name) {
        try {
            connection.send(Api.startJob(VolumeCommand.flattened(name)));
        } catch (CliException e) {
            // An earlier run has begun or finished it.
            if (!Boolean.TRUE.equals(labels.existOk())
                    || !(e.hasApiCode("exists") || e.hasApiCode("invalid"))) {
                throw e;
            }
        }
    }
}
