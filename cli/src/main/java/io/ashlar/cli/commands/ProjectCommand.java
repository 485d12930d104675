package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.ReducingConnection;
import io.ashlar.cli.text.Table;
import io.ashlar.cli.text.Words;
import io.ashlar.common.ByteSize;
import io.ashlar.common.TimeSpan;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** {@code ashlar project}. */
@Command(
        name = "project",
        description = {
            "Manage projects, which have their own volumes, hosts, tokens and quotas.",
            "Other tokens name a project's volumes, host groups and schedules as PROJECT:NAME. 'ashlar token create --project' makes a token that sees only the project."
        },
        addMethodSubcommands = false)
public final class ProjectCommand {
    private static final String UNLIMITED = "unlimited";

    /** The quota options. */
    static final class QuotaOptions {
        @Option(
                names = "--capacity",
                paramLabel = "SIZE",
                description = "Sum of the volumes' sizes, such as 10TiB, or 'unlimited'.")
        private @Nullable String capacity;

        @Option(
                names = "--volumes",
                paramLabel = "COUNT",
                description = "Number of volumes, or 'unlimited'.")
        private @Nullable String volumes;

        @Option(
                names = "--snapshots",
                paramLabel = "COUNT",
                description = "Number of snapshots, or 'unlimited'.")
        private @Nullable String snapshots;

        @Option(
                names = "--hosts",
                paramLabel = "COUNT",
                description = "Number of hosts, or 'unlimited'.")
        private @Nullable String hosts;

        @Option(
                names = "--snapshot-capacity",
                paramLabel = "SIZE",
                description =
                        "Sum of the snapshots' sizes, which is the most that they can hold, or 'unlimited'.")
        private @Nullable String snapshotCapacity;

        @Option(
                names = "--lock-max",
                paramLabel = "TIME",
                description = "Maximum duration of a snapshot lock, such as 14d, or 'unlimited'.")
        private @Nullable String lockMax;

        boolean isEmpty() {
            return Stream.of(capacity, volumes, snapshots, hosts, snapshotCapacity, lockMax)
                    .allMatch(Objects::isNull);
        }

        /** Takes the quotas that have no option from {@code present}, their JSON. */
        Schemas.Quotas over(JsonNode present, Connection connection) {
            return new Schemas.Quotas(
                    quota(capacity, present.path("bytes"), ByteSize::parse, connection),
                    quota(volumes, present.path("volumes"), Long::parseLong, connection),
                    quota(snapshots, present.path("snapshots"), Long::parseLong, connection),
                    quota(hosts, present.path("hosts"), Long::parseLong, connection),
                    quota(
                            snapshotCapacity,
                            present.path("snapshotBytes"),
                            ByteSize::parse,
                            connection),
                    quota(lockMax, present.path("lockSeconds"), connection::seconds, connection));
        }

        private static @Nullable Long quota(
                @Nullable String text,
                JsonNode present,
                ToLongFunction<String> parser,
                Connection connection) {
            if (text == null) {
                return present.isNumber() ? present.asLong() : null;
            }
            try {
                return text.equals(UNLIMITED) ? null : parser.applyAsLong(text);
            } catch (IllegalArgumentException _) {
                throw connection.usage(
                        "'"
                                + text
                                + "' is not a quota; give a size such as 10TiB for a capacity, a number for the others, or 'unlimited'");
            }
        }
    }

    @Command(
            name = "create",
            description = "Create a project; quotas that are not given are unlimited.")
    void create(
            @Mixin Connection connection,
            @Parameters(paramLabel = "PROJECT", description = "Its name.") String project,
            @Mixin QuotaOptions quotas) {
        var request =
                new Schemas.CreateProject(
                        project, quotas.over(MissingNode.getInstance(), connection));
        print(connection, Api.createProject(request), _ -> "project " + project + " created\n");
    }

    private static void print(
            Connection connection,
            Call<Schemas.Project> call,
            Function<Schemas.Project, String> forPeople) {
        var reply = connection.send(call);
        connection.print(reply, forPeople);
        String warning = reply.value().warning();
        if (warning != null) {
            connection.warn(warning);
        }
    }

    @Command(name = "list", description = "List the projects with their usage and quotas.")
    void list(@Mixin Connection connection) {
        connection.print(Api.listProjects(), ProjectCommand::table);
    }

    @Command(name = "show", description = "Show a project's usage and quotas.")
    void show(
            @Mixin Connection connection,
            @Parameters(paramLabel = "PROJECT", description = "Its name.") String project) {
        print(connection, Api.showProject(project), shown -> table(List.of(shown)));
    }

    @Command(
            name = "set",
            description =
                    "Change a project's quotas. One below the usage removes nothing, and stops its growth.")
    void set(
            @Mixin ReducingConnection connection,
            @Parameters(paramLabel = "PROJECT", description = "Its name.") String project,
            @Mixin QuotaOptions quotas) {
        if (quotas.isEmpty()) {
            throw connection.usage(
                    "give --capacity, --volumes, --snapshots, --snapshot-capacity, --lock-max or --hosts");
        }
        JsonNode present = connection.send(Api.showProject(project)).json().path("quotas");
        print(
                connection,
                Api.setQuotas(project, quotas.over(present, connection)),
                changed -> table(List.of(changed)));
    }

    @Command(
            name = "add-host",
            description = "Put an existing host into a project; its mappings are kept.")
    void addHost(
            @Mixin Connection connection,
            @Parameters(paramLabel = "PROJECT", description = "The project.") String project,
            @Parameters(paramLabel = "HOST", description = "The host's initiator name.")
                    String host) {
        connection.print(
                Api.addHostToProject(project, host), host + " is in project " + project + "\n");
    }

    @Command(
            name = "remove-host",
            description = "Take a host out of a project; its mappings are kept.")
    void removeHost(
            @Mixin Connection connection,
            @Parameters(paramLabel = "PROJECT", description = "The project.") String project,
            @Parameters(paramLabel = "HOST", description = "The host's initiator name.")
                    String host) {
        connection.print(
                Api.removeHostFromProject(project, host),
                host + " is not in project " + project + "\n");
    }

    @Command(name = "delete", description = "Delete a project that has nothing in it.")
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "PROJECT", description = "Its name.") String project) {
        connection.change(
                Action.of("delete project " + project),
                Api.deleteProject(project),
                "project " + project + " deleted\n");
    }

    private static String table(List<Schemas.Project> projects) {
        return Table.of(projects)
                .column("PROJECT", Schemas.Project::name)
                .column("CAPACITY", each -> size(each.used().bytes(), each.quotas().bytes()))
                .column("VOLUMES", each -> count(each.used().volumes(), each.quotas().volumes()))
                .column(
                        "SNAPSHOTS",
                        each -> count(each.used().snapshots(), each.quotas().snapshots()))
                .column("HOSTS", each -> count(each.used().hosts(), each.quotas().hosts()))
                .size("IN TRASH", each -> each.trashed().bytes())
                .column("SNAPSHOT CAPACITY", ProjectCommand::snapshotCapacity)
                .column("LONGEST LOCK", ProjectCommand::longestLock)
                .render();
    }

    private static @Nullable String longestLock(Schemas.Project project) {
        Long seconds = project.quotas().lockSeconds();
        return seconds == null ? null : TimeSpan.format(seconds);
    }

    private static @Nullable String snapshotCapacity(Schemas.Project project) {
        Long used = project.used().snapshotBytes();
        return used == null ? null : size(used, project.quotas().snapshotBytes());
    }

    private static String size(long used, @Nullable Long quota) {
        return Words.size(used) + (quota == null ? "" : " of " + Words.size(quota));
    }

    private static String count(long used, @Nullable Long quota) {
        return used + (quota == null ? "" : " of " + quota);
    }
}
