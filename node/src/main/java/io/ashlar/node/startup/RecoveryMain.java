package io.ashlar.node.startup;

import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.Survey;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.logging.Logging;
import io.ashlar.node.recovery.RecoveryStart;
import io.ashlar.node.recovery.StoppedNode;
import io.ashlar.node.services.CarrierWatchdog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The process behind the commands that work on a stopped node. Its arguments are the configuration,
 * a temporary directory, and one of:
 *
 * <pre>
 * survey FILE
 * start [--dry-run] [--accept-data-loss] [--backup=FILE] [--survey=FILE]...
 * </pre>
 *
 * It prints its report, and warnings on standard error. If it fails, the reason is the last line
 * there.
 */
public final class RecoveryMain {
    private RecoveryMain() {}

    public static void main(String[] arguments) {
        Locale.setDefault(Locale.ROOT);
        Logging.silence();
        Umask.restrictToOwner();
        CarrierWatchdog.start();
        List<String> options = List.of(arguments).subList(3, arguments.length);
        int code = OperatorException.EXIT_START;
        try (StoppedNode node =
                new StoppedNode(
                        ConfigurationFile.read(Path.of(arguments[0])),
                        Path.of(arguments[1]),
                        System.err::println)) {
            if (arguments[2].equals("survey")) {
                write(Path.of(options.getFirst()), node.survey());
                node.unsurveyedChanges()
                        .map(changes ->
                                changes
                                        + "; the survey leaves it out, so copy that file too, and give it to 'ashlar recovery start --backup'")
                        .ifPresent(System.err::println);
            } else {
                new RecoveryStart(
                                paths(options, "--survey="),
                                paths(options, "--backup=").stream().findFirst(),
                                options.contains("--accept-data-loss"),
                                options.contains("--dry-run"))
                        .run(node, System.out::println);
            }
            code = 0;
        } catch (OperatorException | DeviceException e) {
            System.err.println(e.getMessage());
        }
        System.exit(code);
    }

    private static void write(Path file, Survey survey) {
        try {
            DurableFile.write(file, RecoveryFiles.encode(survey), DurableFile.PRIVATE);
        } catch (IOException e) {
            throw OperatorException.start(
                    file + " cannot be written: " + Reason.of(e) + "; name another file", e);
        }
        System.out.printf(
                "wrote %s: node %s, with %s replicas, %s Raft log and %s backup%n",
                file,
                survey.node().id().value(),
                survey.replicas().size(),
                survey.log().isPresent() ? "its" : "no",
                survey.export().isPresent() ? "a" : "no");
    }

    private static List<Path> paths(List<String> options, String prefix) {
        return options.stream()
                .filter(option -> option.startsWith(prefix))
                .map(option -> Path.of(option.substring(prefix.length())))
                .toList();
    }
}
