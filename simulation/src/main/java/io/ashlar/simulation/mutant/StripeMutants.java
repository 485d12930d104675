package io.ashlar.simulation.mutant;

import io.ashlar.replication.PgRules;
import io.ashlar.simulation.Mutant;
import io.ashlar.simulation.Scenario;
import java.util.List;

/** The deliberate faults of erasure coding. */
final class StripeMutants {
    static final List<Mutant> ALL =
            List.of(
                    Mutant.of(
                            PgRules.Rule.FRAGMENTS_STORED,
                            "a stripe enters the map before its fragments are durable",
                            Scenario.SLOW_STRIPES,
                            10),
                    Mutant.of(
                            PgRules.Rule.FRAGMENTS_IN_LAYOUT,
                            "a stripe enters the map after its layout was replaced",
                            Scenario.MOVED_STRIPES,
                            400),
                    Mutant.of(
                            PgRules.Rule.STRIPES_UNCHANGED,
                            "a read uses replicas that an encoding has trimmed meanwhile",
                            Scenario.SLOW_STRIPES,
                            400),
                    Mutant.of(
                            PgRules.Rule.TRIM_SEES_STRIPES,
                            "a discard does not hide encoded blocks",
                            Scenario.SLOW_STRIPES,
                            200),
                    Mutant.of(
                            PgRules.Rule.LAYER_MAP_SEES_STRIPES,
                            "a layer map answers for encoded blocks",
                            Scenario.SLOW_STRIPES,
                            50),
                    Mutant.of(
                            PgRules.Rule.RECLAIM_STRIPES,
                            "spans are joined while the map still has their dead blocks",
                            Scenario.SLOW_STRIPES,
                            100),
                    Mutant.of(
                            PgRules.Rule.DELETE_AFTER_COMMIT,
                            "fragments are deleted before the map without them is committed",
                            Scenario.STRANDED_STRIPES,
                            20),
                    Mutant.of(
                            PgRules.Rule.OFFER_OWN_CHUNKS,
                            "a group deletes the fragments of its child",
                            Scenario.MOVED_STRIPES,
                            400),
                    Mutant.of(
                            PgRules.Rule.OFFER_NOT_WRITING,
                            "a fragment is deleted while its stripe is being written",
                            Scenario.SLOW_STRIPES,
                            400),
                    Mutant.of(
                            PgRules.Rule.LAYOUT_COMPLETE,
                            "a device stops being a holder before its fragments have moved",
                            Scenario.MOVED_STRIPES,
                            50),
                    Mutant.of(
                            PgRules.Rule.INVENTORY_CHECKED,
                            "a disk that was put back to an older image counts as having its fragments",
                            Scenario.DAMAGED_STRIPES,
                            60),
                    Mutant.of(
                            PgRules.Rule.DAMAGE_RECORDED,
                            "reads fail, and health names no volume",
                            Scenario.DAMAGED_STRIPES,
                            30),
                    Mutant.of(
                            PgRules.Rule.REMNANTS_CONFORM,
                            "one lost block holds up a pool's rebuilds and drains for ever",
                            Scenario.DAMAGED_STRIPES,
                            30),
                    Mutant.of(
                            PgRules.Rule.HEADROOM,
                            "background work fills a disk until hosts' writes are refused",
                            Scenario.SMALL_DISKS,
                            60),
                    Mutant.of(
                            PgRules.Rule.CATCH_UP_HEADROOM,
                            "a rebuild fills a disk until hosts' writes are refused",
                            Scenario.SMALL_DISKS,
                            200));

    private StripeMutants() {}
}
