package io.ashlar.cli.mirror;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.MirrorStatus;
import io.ashlar.cli.text.Fields;
import io.ashlar.cli.text.Table;
import io.ashlar.common.ByteSize;
import io.ashlar.common.PrintableText;
import io.ashlar.common.TimeSpan;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Mirrors and peers, for people. */
final class MirrorText {
    private MirrorText() {}

    static String list(List<MirrorStatus> mirrors) {
        if (mirrors.isEmpty()) {
            return "there are no mirrors; see 'ashlar mirror --help'\n";
        }
        var table =
                Table.of(mirrors)
                        .column("MIRROR", MirrorStatus::name)
                        .column("PEER", MirrorStatus::peer)
                        .column("ROLE", MirrorStatus::role)
                        .column("STATE", MirrorStatus::state)
                        .column("LAG", MirrorText::lag)
                        .column("RPO", mirror -> TimeSpan.format(mirror.rpoSeconds()))
                        .column("VOLUMES", mirror -> mirror.volumes().size())
                        .column("TRANSFER", mirror -> percent(mirror.transfer()));
        StringBuilder problems = new StringBuilder();
        for (MirrorStatus mirror : mirrors) {
            obstacle(mirror)
                    .ifPresent(text ->
                            problems.append(mirror.name()).append(": ").append(text).append('\n'));
            problems.append(warnings(mirror, mirror.name() + ": "));
        }
        return table.render() + problems;
    }

    static String details(MirrorStatus mirror) {
        return new Fields(16)
                        .add("mirror", mirror.name())
                        .add("peer", mirror.peer())
                        .add("role", mirror.role())
                        .add("state", mirror.state())
                        .add("volumes", String.join(", ", mirror.volumes()))
                        .add(
                                "recovery point",
                                Objects.requireNonNullElse(mirror.recoveryPoint(), "none yet"))
                        .add("lag", lag(mirror))
                        .add("RPO", TimeSpan.format(mirror.rpoSeconds()))
                        .add(
                                "rate limit",
                                mirror.bytesPerSecond() == 0
                                        ? null
                                        : ByteSize.format(mirror.bytesPerSecond()) + "/s")
                        .add(
                                "snapshots",
                                Boolean.TRUE.equals(mirror.snapshots()) ? "mirrored" : null)
                        .add("transfer", percent(mirror.transfer()))
                        .add(
                                "received",
                                mirror.receivedBytes() == 0
                                        ? null
                                        : ByteSize.format(mirror.receivedBytes()))
                        .add("verification", percent(mirror.verification()))
                        .add("verified", mirror.verified())
                        .add("mismatch", mirror.mismatch())
                        .add("problem", obstacle(mirror).orElse(null))
                + warnings(mirror, String.format(Locale.ROOT, "%-16s", "warning"));
    }

    private static String warnings(MirrorStatus mirror, String prefix) {
        return Objects.requireNonNullElse(mirror.warnings(), List.<String>of()).stream()
                .map(text -> prefix + PrintableText.escape(text) + "\n")
                .collect(Collectors.joining());
    }

    static String failedOver(String name, MirrorStatus mirror) {
        return "peer "
                + mirror.peer()
                + " is now the source of mirror "
                + name
                + ", and has every write\n"
                + warnings(mirror, "warning: ");
    }

    static String promoted(MirrorStatus before, MirrorStatus mirror, boolean isForced) {
        List<String> lost =
                before.volumes().stream()
                        .filter(volume -> !mirror.volumes().contains(volume))
                        .toList();
        return "this cluster is now the source of mirror "
                + mirror.name()
                + (isForced ? asOf(mirror) : "")
                + "\n"
                + (lost.isEmpty()
                        ? ""
                        : "warning: it had no complete copy of " + String.join(", ", lost) + "\n")
                + (mirror.mismatch() == null
                        ? ""
                        : "warning: "
                                + mirror.mismatch()
                                + "; check the data, and run 'ashlar mirror accept'\n")
                + warnings(mirror, "warning: ");
    }

    static String resynced(String name) {
        return "this cluster is now the destination of mirror "
                + name
                + "; its former contents are in the snapshots before-resync-*\n";
    }

    /** Why nothing is transferred. */
    static Optional<String> obstacle(MirrorStatus mirror) {
        return switch (mirror.state()) {
            case "split-brain" ->
                    Optional.of(
                            "the clusters have diverged; run 'ashlar mirror resync' on the one whose data is to be replaced");
            case "paused" -> Optional.of("the mirror is paused; run 'ashlar mirror resume'");
            default -> Optional.ofNullable(mirror.error()).map(PrintableText::escape);
        };
    }

    /** The end of a sentence about a forced promotion. */
    static String asOf(MirrorStatus mirror) {
        return mirror.recoveryPoint() == null
                ? ""
                : ", with the peer's writes up to "
                        + mirror.recoveryPoint()
                        + " ("
                        + lag(mirror)
                        + " ago)";
    }

    private static String lag(MirrorStatus mirror) {
        Long seconds = mirror.lagSeconds();
        if (seconds == null) {
            return "-";
        }
        return seconds < 180
                ? seconds + "s"
                : seconds < 3 * 3600 ? seconds / 60 + "min" : seconds / 3600 + "h";
    }

    private static @Nullable String percent(Schemas.@Nullable MirrorProgress progress) {
        return progress == null
                ? null
                : progress.doneBytes() * 100 / Math.max(1, progress.totalBytes()) + "%";
    }

    static String peers(List<Schemas.MirrorPeer> peers) {
        return Table.of(peers)
                .column("PEER", Schemas.MirrorPeer::name)
                .column("CLUSTER", peer -> Objects.toString(peer.cluster(), "not paired"))
                .column("ADDRESSES", peer -> String.join(", ", peer.addresses()))
                .column("INVITED UNTIL", Schemas.MirrorPeer::invitedUntil)
                .renderOr("there are no peers; start with 'ashlar mirror peer invite'\n");
    }
}
