package io.ashlar.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Software and format versions. {@code openapi.yaml} describes the fields. */
public final class UpgradeSchemas {
    private UpgradeSchemas() {}

    /** A format version, and the versions of the formats that it stands for. */
    public record Formats(int version, int wire, int state, int device) {}

    /** The software of a node, and the format versions that it supports. */
    public record Build(String software, int oldestFormat, int newestFormat) {}

    /** A node, and the build with which it last registered. */
    public record NodeBuild(int node, boolean up, @Nullable Build build) {}

    /** The phase of an upgrade. */
    public enum Phase {
        /** All nodes run one build, and its newest formats are active. */
        CURRENT,
        /** The nodes run different builds. */
        MIXED,
        /** All nodes support a newer format version than the active one. */
        READY_TO_FINALIZE
    }

    /** The state of an upgrade. */
    public record Upgrade(
            Phase phase,
            Formats formats,
            int newestFormat,
            List<Integer> lacking,
            List<NodeBuild> nodes) {}

    /** The active format version before and after a finalization. */
    public record Finalized(int previous, int active) {}
}
