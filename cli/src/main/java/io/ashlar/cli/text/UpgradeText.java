package io.ashlar.cli.text;

import static io.ashlar.cli.text.Words.nodes;

import io.ashlar.api.Schemas;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Software and format versions as text. */
public final class UpgradeText {
    private UpgradeText() {}

    /** The lines of {@code ashlar status}: the active version, then the nodes of each build. */
    static String summary(Schemas.Status status) {
        Schemas.Formats formats = status.formats();
        if (formats == null) {
            return "";
        }
        Map<String, List<Integer>> byBuild = new LinkedHashMap<>();
        for (Schemas.Node node : status.nodes()) {
            Schemas.Build build = node.build();
            String name =
                    build == null
                            ? "an earlier release"
                            : "Ashlar " + build.software() + " (supports " + range(build) + ")";
            byBuild.computeIfAbsent(name, _ -> new ArrayList<>()).add(node.id());
        }
        StringBuilder text = new StringBuilder(active(formats));
        byBuild.forEach(
                (name, ids) -> text.append("          " + name + " on " + nodes(ids) + "\n"));
        return text.toString();
    }

    public static String status(Schemas.Upgrade upgrade) {
        var table =
                Table.of(upgrade.nodes())
                        .column("NODE", Schemas.NodeBuild::node)
                        .column("STATE", node -> node.up() ? "up" : "down")
                        .column(
                                "SOFTWARE",
                                node -> node.build() == null ? null : node.build().software())
                        .column(
                                "FORMATS",
                                node -> node.build() == null ? null : range(node.build()));
        return active(upgrade.formats()) + "upgrade   " + phase(upgrade) + "\n\n" + table.render();
    }

    public static String finalized(Schemas.Finalized done) {
        return "format version "
                + done.active()
                + (done.active() == done.previous() ? " was active already\n" : " is now active\n");
    }

    private static String phase(Schemas.Upgrade upgrade) {
        Schemas.Condition wait = upgrade.waiting();
        if (wait != null) {
            return wait.message() + "; " + wait.remedy();
        }
        String newest = "format version " + upgrade.newestFormat();
        return switch (upgrade.phase()) {
            case CURRENT -> "none in progress";
            case MIXED ->
                    upgrade.lacking().isEmpty()
                            ? "in progress: the nodes run different software"
                            : "in progress: "
                                    + newest
                                    + " is missing on "
                                    + nodes(upgrade.lacking());
            case READY_TO_FINALIZE ->
                    "all nodes support " + newest + "; 'ashlar upgrade finalize' activates it";
        };
    }

    private static String active(Schemas.Formats formats) {
        return "formats   version %s (wire %s, state %s, device %s)"
                        .formatted(
                                formats.version(),
                                formats.wire(),
                                formats.state(),
                                formats.device())
                + "\n";
    }

    private static String range(Schemas.Build build) {
        return build.oldestFormat() == build.newestFormat()
                ? Integer.toString(build.newestFormat())
                : build.oldestFormat() + " to " + build.newestFormat();
    }
}
