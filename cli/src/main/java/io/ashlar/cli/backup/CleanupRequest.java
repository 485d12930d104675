package io.ashlar.cli.backup;

import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Confirmation;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.ByteSize;
import io.ashlar.common.PrintableText;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** A request that deletes backups. It is repeated until the node has completed it. */
record CleanupRequest(Connection connection, String method, String path) {
    /**
     * @param what describes the action, given the backups that it would delete
     */
    void send(Confirmation confirmation, Function<List<String>, Confirmation.Action> what) {
        if (confirmation.showsAction()) {
            JsonNode trial = complete(path + (path.contains("?") ? "&" : "?") + "dryRun=true");
            Confirmation.Action action =
                    what.apply(ClusterClient.convert(trial, Schemas.BackupCleanup.class).deleted());
            if (confirmation.isDryRun()) {
                connection.print(trial, () -> Confirmation.would(action));
                return;
            }
            confirmation.confirm(action);
        }
        JsonNode json = complete(path);
        connection.print(
                json,
                () -> {
                    var result = ClusterClient.convert(json, Schemas.BackupCleanup.class);
                    return result.deleted().size()
                            + " backups deleted, "
                            + ByteSize.format(result.freedBytes())
                            + " freed\n";
                });
        JsonNode problems = json.path("problems");
        if (!problems.isEmpty()) {
            throw CliException.failed(
                    problems.valueStream()
                            .map(each -> PrintableText.escape(each.asString()))
                            .collect(Collectors.joining("\n")));
        }
    }

    private JsonNode complete(String target) {
        while (true) {
            JsonNode json = connection.client().change(method, target, null);
            if (json.path("isComplete").asBoolean(true)) {
                return json;
            }
        }
    }
}
