package io.ashlar.cli;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.access.LockCommand;
import io.ashlar.cli.access.SsoCommand;
import io.ashlar.cli.backup.BackupCommand;
import io.ashlar.cli.bench.BenchCommand;
import io.ashlar.cli.check.CheckCommand;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.SnapshotName;
import io.ashlar.cli.commands.ClusterCommand;
import io.ashlar.cli.commands.DeviceCommand;
import io.ashlar.cli.commands.HealthCommand;
import io.ashlar.cli.commands.HostCommand;
import io.ashlar.cli.commands.HostGroupCommand;
import io.ashlar.cli.commands.JobCommand;
import io.ashlar.cli.commands.KeyCommand;
import io.ashlar.cli.commands.LoginCommand;
import io.ashlar.cli.commands.NodeCommand;
import io.ashlar.cli.commands.NotifyCommand;
import io.ashlar.cli.commands.PoolCommand;
import io.ashlar.cli.commands.ProjectCommand;
import io.ashlar.cli.commands.RecoveryCommand;
import io.ashlar.cli.commands.ScrubCommand;
import io.ashlar.cli.commands.SnapshotCommand;
import io.ashlar.cli.commands.SupportBundleCommand;
import io.ashlar.cli.commands.TokenCommand;
import io.ashlar.cli.commands.TopCommand;
import io.ashlar.cli.commands.UpgradeCommand;
import io.ashlar.cli.commands.VolumeCommand;
import io.ashlar.cli.dev.DevCommand;
import io.ashlar.cli.mirror.MirrorCommand;
import io.ashlar.cli.request.ApiCommand;
import io.ashlar.cli.space.UsageFigures;
import io.ashlar.cli.text.AuditText;
import io.ashlar.cli.text.StatusText;
import io.ashlar.common.version.SoftwareVersion;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.logging.LogManager;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code ashlar} command. */
@Command(
        name = "ashlar",
        description = "Administers a cluster of Ashlar, a replicated block store.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        footerHeading = "%nExit codes:%n",
        footer = {
            "  0  success",
            "  1  failure; the reason is on standard error",
            "  2  invalid command line",
            "  3  no node responds",
            "With -o json, the last line of standard error is a JSON object with the error's code, message and remedy."
        },
        addMethodSubcommands = false)
public final class Main implements Runnable {
    private static final Set<String> TELLS_OF_ALL = Set.of("help", "completion");

    private static final SortedMap<String, Class<?>> GROUPS =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry("volume", VolumeCommand.class),
                            Map.entry("snapshot", SnapshotCommand.class),
                            Map.entry("backup", BackupCommand.class),
                            Map.entry("mirror", MirrorCommand.class),
                            Map.entry("node", NodeCommand.class),
                            Map.entry("host", HostCommand.class),
                            Map.entry("host-group", HostGroupCommand.class),
                            Map.entry("key", KeyCommand.class),
                            Map.entry("recovery", RecoveryCommand.class),
                            Map.entry("token", TokenCommand.class),
                            Map.entry("sso", SsoCommand.class),
                            Map.entry("lock", LockCommand.class),
                            Map.entry("project", ProjectCommand.class),
                            Map.entry("login", LoginCommand.class),
                            Map.entry("logout", LoginCommand.Logout.class),
                            Map.entry("pool", PoolCommand.class),
                            Map.entry("device", DeviceCommand.class),
                            Map.entry("scrub", ScrubCommand.class),
                            Map.entry("job", JobCommand.class),
                            Map.entry("cluster", ClusterCommand.class),
                            Map.entry("upgrade", UpgradeCommand.class),
                            Map.entry("api", ApiCommand.class),
                            Map.entry("health", HealthCommand.class),
                            Map.entry("notify", NotifyCommand.class),
                            Map.entry("support-bundle", SupportBundleCommand.class),
                            Map.entry("top", TopCommand.class),
                            Map.entry("check", CheckCommand.class),
                            Map.entry("bench", BenchCommand.class),
                            Map.entry("dev", DevCommand.class)));

    @Spec private CommandSpec spec;

    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"ashlar " + SoftwareVersion.CURRENT};
        }
    }

    public static void main(String[] arguments) {
        Locale.setDefault(Locale.ROOT); // programs parse the output too
        LogManager.getLogManager().reset(); // keeps library logging off standard output
        // An ahead-of-time cache is trained in one process, so bin/training.sh names several
        // commands.
        boolean isTraining = System.getenv("ASHLAR_CACHE_OPTION") != null;
        int code = 0;
        for (int from = 0, end; code == 0 && from <= arguments.length; from = end + 1) {
            int length =
                    isTraining
                            ? Arrays.asList(arguments).subList(from, arguments.length).indexOf(";")
                            : -1;
            end = length < 0 ? arguments.length : from + length;
            String[] words = Arrays.copyOfRange(arguments, from, end);
            code = commandLine(words).execute(words);
        }
        System.out.flush();
        System.exit(code);
    }

    /**
     * Builds the command line as {@code main} runs it; tests set their own writers.
     *
     * @param words the arguments; only the subcommand that they name is loaded, to start faster.
     *     Without any, all are loaded.
     */
    static CommandLine commandLine(String... words) {
        CommandLine line = new CommandLine(new Main());
        List<String> named = List.of(words);
        if (!named.equals(List.of("--version"))) {
            boolean needsAll = !named.isEmpty() && TELLS_OF_ALL.contains(named.getFirst());
            Subcommands.addTo(line, GROUPS, needsAll ? List.of() : named);
        }
        line.setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(SnapshotName.class, new SnapshotName.Converter())
                .setExecutionExceptionHandler(Errors::onException)
                .setParameterExceptionHandler(Errors::onWrongUsage);
        Examples.addTo(line);
        Help.addTo(line);
        return line;
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "name a command; 'ashlar help' lists them");
    }

    @Command(name = "help", description = "Show a command's help, like its --help.")
    void help(
            @Parameters(
                            paramLabel = "COMMAND",
                            arity = "0..*",
                            description = "For example: volume create.")
                    @Nullable List<String> words) {
        Help.show(spec.commandLine(), words == null ? List.of() : words);
    }

    @Command(name = "status", description = "Show the cluster's status.")
    void status(@Mixin Connection connection) {
        connection.print(Api.showStatus(), StatusText::status);
    }

    @Command(
            name = "capacity",
            description = {
                "Show capacity per pool and failure domain, and when it will run out.",
                "The forecast is based on samples that the nodes keep for three weeks."
            })
    void capacity(
            @Mixin Connection connection,
            @Option(
                            names = "--lose",
                            paramLabel = "NODE",
                            description = "Also show the effect of losing this node.")
                    @Nullable Integer lose) {
        UsageFigures.printCapacity(connection, lose);
    }

    @Command(
            name = "audit",
            description = {
                "Show who changed what, and when: the newest entries of the audit log.",
                "TOKEN, in a secure cluster, is the token that authenticated the change. USER is"
                        + " only what the 'ashlar' command reported for whoever ran it."
            })
    void audit(
            @Mixin Connection connection,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            description =
                                    "Maximum number of entries, up to 6144; default:"
                                            + " ${DEFAULT-VALUE}.",
                            defaultValue = "100")
                    int limit) {
        connection.print(Api.listAudit(limit), AuditText::entries);
    }

    @Command(
            name = "events",
            footer = "ashlar events",
            description =
                    "Show when health conditions, such as a lost node or disk, began and ended.")
    void events(@Mixin Connection connection) {
        connection.print(Api.listEvents(), AuditText::events);
    }

    @Command(
            name = "rebalance",
            description =
                    "Start a job that rebalances data over the nodes; this also happens"
                            + " automatically.")
    void rebalance(@Mixin Connection connection) {
        JobCommand.start(connection, new Schemas.StartJob("REBALANCE", null, null, null, null));
    }

    @Command(
            name = "completion",
            description =
                    "Print a completion script for bash and zsh: source <(ashlar completion).")
    void completion() {
        PrintWriter out = spec.commandLine().getOut();
        out.print(AutoComplete.bash("ashlar", spec.root().commandLine()));
        out.flush();
    }
}
