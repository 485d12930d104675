package io.ashlar.cli.backup;

import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Reply;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.ByteSize;
import io.ashlar.common.PrintableText;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** A request that deletes backups. It is repeated until the node has completed it. */
record CleanupRequest(ConfirmingConnection connection, Call<Schemas.BackupCleanup> call) {
    /**
     * @param what describes the action, given the backups that it would delete
     */
    void send(Function<List<String>, Action> what) {
        if (connection.confirmation().showsAction()) {
            var trial = complete(call.dryRun());
            Action action = what.apply(trial.value().deleted());
            if (!connection
                    .confirmation()
                    .proceeds(action, would -> connection.print(trial, _ -> would))) {
                return;
            }
        }
        var reply = complete(call);
        connection.print(
                reply,
                done ->
                        "%s backups deleted, %s freed\n"
                                .formatted(
                                        done.deleted().size(), ByteSize.format(done.freedBytes())));
        long hidden = reply.json().path("hiddenBytes").asLong(0);
        if (hidden > 0) {
            connection.warn(ByteSize.format(hidden) + " are only hidden: " + BackupText.VERSIONED);
        }
        JsonNode problems = reply.json().path("problems");
        if (!problems.isEmpty()) {
            throw CliException.failed(
                    problems.valueStream()
                            .map(each -> PrintableText.escape(each.asString()))
                            .collect(Collectors.joining("\n")));
        }
    }

    private Reply<Schemas.BackupCleanup> complete(Call<Schemas.BackupCleanup> step) {
        while (true) {
            var reply = connection.send(step);
            if (reply.json().path("isComplete").asBoolean(true)) {
                return reply;
            }
        }
    }
}
