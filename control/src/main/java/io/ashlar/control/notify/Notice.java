package io.ashlar.control.notify;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.PrintableText;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.metadata.health.ClusterEvent;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One message.
 *
 * @param cluster the start of the cluster's id
 * @param raised the most severe first
 */
record Notice(String cluster, List<Condition> raised, List<ClusterEvent> resolved) {
    boolean isEmpty() {
        return raised.isEmpty() && resolved.isEmpty();
    }

    String subject() {
        String first =
                raised.isEmpty()
                        ? "resolved: " + resolved.getFirst().message()
                        : raised.getFirst().severity().toLowerCase(Locale.ROOT)
                                + ": "
                                + raised.getFirst().message();
        int more = raised.size() + resolved.size() - 1;
        return "Ashlar "
                + cluster
                + ", "
                + ChangeRequest.printable(first, 120)
                + (more == 0 ? "" : " (and " + more + " more)");
    }

    String text() {
        return Stream.concat(
                        raised.stream()
                                .map(each ->
                                        "%s %s: %s\n  Effect: %s\n  Remedy: %s\n"
                                                .formatted(
                                                        each.severity(),
                                                        each.code(),
                                                        PrintableText.escape(each.message()),
                                                        each.effect(),
                                                        PrintableText.escape(each.remedy()))),
                        resolved.stream()
                                .map(each ->
                                        "RESOLVED %s: %s\n"
                                                .formatted(
                                                        each.code(),
                                                        PrintableText.escape(each.message()))))
                .collect(Collectors.joining("\n"));
    }
}
