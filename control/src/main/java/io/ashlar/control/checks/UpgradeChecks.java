package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.metadata.cluster.Versions;
import java.util.function.Consumer;

/** An upgrade that has begun and is not finished. */
final class UpgradeChecks {
    private UpgradeChecks() {}

    static void run(ClusterSurvey survey, Consumer<Condition> raise) {
        Versions versions = survey.state().versions();
        if (versions.canFinalize(survey.state().nodes().keySet())) {
            raise.accept(
                    HealthCode.UPGRADE_INCOMPLETE.about(
                            Subjects.CLUSTER,
                            "all nodes support format version %s, and the cluster still uses %s"
                                    .formatted(versions.newestOfAny(), versions.active()),
                            "run 'ashlar upgrade finalize' when you no longer want to downgrade"));
        } else if (versions.isUpgrading()) {
            raise.accept(
                    HealthCode.UPGRADE_INCOMPLETE.about(
                            Subjects.CLUSTER,
                            "the nodes run different software versions",
                            "bring them to one version; 'ashlar upgrade status' lists them"));
        }
    }
}
