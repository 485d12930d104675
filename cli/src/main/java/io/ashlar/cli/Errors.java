package io.ashlar.cli;

import io.ashlar.api.Schemas;
import io.ashlar.cli.client.FormattedOutput.Output;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Yaml;
import io.ashlar.security.CredentialException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Prints a command's error on standard error, in its output format, and gives the exit code. */
final class Errors {
    private static final Pattern OUTPUT =
            Pattern.compile("(?:^| )(?:-o[= ]?|--output[= ])((?i:json|yaml))(?= |$)");

    private Errors() {}

    static int onException(Exception exception, CommandLine command, ParseResult result) {
        if (exception instanceof ParameterException wrong) {
            return onWrongUsage(wrong, new String[0]);
        }
        Output format = format(command, List.of());
        if (exception instanceof CliException expected) {
            return print(command, format, expected);
        }
        if (exception instanceof CredentialException unusable) {
            return print(
                    command, format, CliException.failed(String.valueOf(unusable.getMessage())));
        }
        PrintWriter err = command.getErr();
        err.println("ashlar: this is a bug; please report it with what follows");
        exception.printStackTrace(err);
        if (format != Output.table) {
            print(
                    err,
                    format,
                    new Schemas.Failure(
                            "bug", exception.toString(), "report it with the stack trace"));
        }
        return CliException.EXIT_FAILED;
    }

    static int onWrongUsage(ParameterException exception, String[] arguments) {
        CommandLine command = exception.getCommandLine();
        PrintWriter err = command.getErr();
        String help = "'" + command.getCommandSpec().qualifiedName() + " --help'";
        Output format = format(command, List.of(arguments));
        if (format == Output.table) {
            err.println("ashlar: " + Help.reason(exception));
            err.println("Try " + help + " for usage.");
        } else {
            print(
                    err,
                    format,
                    CliException.usage(Help.reason(exception)).withAdvice("see " + help).failure());
        }
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    /**
     * @param arguments searched for the option, since parsing may have failed before it
     */
    private static Output format(CommandLine command, List<String> arguments) {
        OptionSpec option = command.getCommandSpec().findOption("--output");
        Object parsed = option == null ? null : option.getValue();
        if (parsed instanceof Output format && format != Output.table) {
            return format;
        }
        return OUTPUT.matcher(String.join(" ", arguments))
                .results()
                .findFirst()
                .map(match -> Output.valueOf(match.group(1).toLowerCase(Locale.ROOT)))
                .orElse(Output.table);
    }

    private static int print(CommandLine command, Output format, CliException exception) {
        if (format == Output.table) {
            command.getErr().println("ashlar: " + exception.getMessage());
        } else {
            print(command.getErr(), format, exception.failure());
        }
        return exception.exitCode();
    }

    /** JSON takes one line, so that a program finds it after warnings. */
    private static void print(PrintWriter err, Output format, Schemas.Failure failure) {
        ObjectNode json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("code", failure.code())
                        .put("message", failure.message())
                        .put("remedy", failure.remedy());
        err.println(format == Output.json ? json.toString() : Yaml.of(json).strip());
    }
}
