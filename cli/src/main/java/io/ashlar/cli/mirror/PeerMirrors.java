package io.ashlar.cli.mirror;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas.MirrorStatus;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.text.Words;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Changes the roles of all mirrors with one peer. A mirror that already has the wanted role is left
 * alone, so a command that was interrupted can be repeated.
 */
final class PeerMirrors {
    private final ConfirmingConnection connection;
    private final String peer;
    private final List<MirrorStatus> mirrors;
    private final StringBuilder done = new StringBuilder();
    private final SequencedMap<String, String> failures = new LinkedHashMap<>();

    PeerMirrors(ConfirmingConnection connection, String peer) {
        this.connection = connection;
        this.peer = peer;
        mirrors =
                list().valueStream()
                        .map(json -> ClusterClient.convert(json, MirrorStatus.class))
                        .toList();
        if (mirrors.isEmpty()) {
            throw CliException.failed(
                    "no mirror has the peer " + peer + "; list them with 'ashlar mirror status'");
        }
    }

    private JsonNode list() {
        return JsonNodeFactory.instance
                .arrayNode()
                .addAll(
                        connection
                                .send(Api.listMirrors())
                                .json()
                                .valueStream()
                                .filter(mirror -> mirror.path("peer").asString("").equals(peer))
                                .toList());
    }

    private List<String> names(Predicate<MirrorStatus> isWanted) {
        return mirrors.stream().filter(isWanted).map(MirrorStatus::name).toList();
    }

    /** Starts none unless all can fail over, and starts all before it waits for any. */
    void failOver() {
        List<String> sources = names(mirror -> mirror.role().equals("source"));
        forEach(sources, name -> connection.send(Api.failOverMirror(name).dryRun()));
        if (!failures.isEmpty()) {
            throw failed("nothing was changed, because these mirrors cannot fail over");
        }
        if (!isConfirmed(
                sources,
                "take the volumes of %s from this cluster's hosts, and make the peer the source",
                false)) {
            return;
        }
        forEach(sources, name -> connection.send(Api.failOverMirror(name)));
        forEach(
                names(mirror ->
                        !mirror.role().equals("destination")
                                && !failures.containsKey(mirror.name())),
                name ->
                        done.append(
                                MirrorText.failedOver(
                                        name, MirrorWait.forFailover(connection, name).value())));
        finish();
    }

    /** A mirror that cannot be promoted does not block the others. */
    void promote(boolean isForced) {
        List<String> standby =
                names(mirror ->
                        isForced
                                ? !mirror.role().equals("source")
                                : mirror.role().equals("demoted"));
        if (standby.isEmpty()
                && !isForced
                && !names(mirror -> !mirror.role().equals("source")).isEmpty()) {
            throw CliException.failed(
                    "the peer may be serving hosts; run 'ashlar mirror failover' there, or add --force if it is lost");
        }
        change(
                standby,
                name -> Api.promoteMirror(name, isForced),
                "serve the volumes of %s from this cluster",
                false,
                (before, after) -> MirrorText.promoted(before, after, isForced));
    }

    void resync() {
        change(
                names(mirror ->
                        mirror.state().equals("split-brain") || mirror.state().equals("mismatch")),
                Api::resyncMirror,
                "take the volumes of %s from this cluster's hosts, keep their contents as snapshots, and replace them by the peer's",
                true,
                (before, _) -> MirrorText.resynced(before.name()));
    }

    private void change(
            List<String> names,
            Function<String, Call<MirrorStatus>> call,
            String what,
            boolean deletes,
            BiFunction<MirrorStatus, MirrorStatus, String> text) {
        if (connection.confirmation().isDryRun()) {
            forEach(names, name -> connection.send(call.apply(name).dryRun()));
            if (!failures.isEmpty()) {
                throw failed("this would fail for these mirrors");
            }
        }
        if (isConfirmed(names, what, deletes)) {
            forEach(
                    names,
                    name -> {
                        MirrorStatus before =
                                mirrors.stream()
                                        .filter(each -> each.name().equals(name))
                                        .findFirst()
                                        .orElseThrow();
                        done.append(text.apply(before, connection.call(call.apply(name))));
                    });
            finish();
        }
    }

    /** Returns false after a dry run. */
    private boolean isConfirmed(List<String> names, String what, boolean deletes) {
        var action =
                Action.of(
                                what.formatted(
                                        names.isEmpty()
                                                ? "no mirror"
                                                : (names.size() == 1 ? "mirror " : "mirrors ")
                                                        + String.join(", ", names)))
                        .deletingIf(deletes);
        return connection
                .confirmation()
                .proceeds(
                        action.askingIf(!names.isEmpty()),
                        would -> connection.print(list(), () -> would));
    }

    private void forEach(List<String> names, Consumer<String> step) {
        for (String name : names) {
            try {
                step.accept(name);
            } catch (CliException e) {
                if (e.exitCode() == CliException.EXIT_UNREACHABLE) {
                    throw e;
                }
                failures.put(name, String.valueOf(e.getMessage()));
            }
        }
    }

    private void finish() {
        connection.print(
                list(),
                () ->
                        done.isEmpty() && failures.isEmpty()
                                ? "no mirror with peer " + peer + " needs this\n"
                                : done.toString());
        if (!failures.isEmpty()) {
            throw failed("it has failed for these mirrors");
        }
    }

    private CliException failed(String summary) {
        return CliException.failed(
                summary
                        + ": "
                        + Words.list(
                                failures.entrySet(),
                                each -> each.getKey() + " (" + each.getValue() + ")"));
    }
}
