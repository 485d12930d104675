package io.ashlar.volume;

import io.ashlar.common.Check;
import java.time.Duration;

/**
 * Timeouts and thresholds for planned owner moves.
 *
 * @param offerMax how long to wait for the target to accept the offer; nothing is held meanwhile
 * @param drainMax how long to wait for admitted parts to complete before aborting the move
 * @param holdMax how long commands are held before they are returned to their hosts as BUSY
 * @param requestMax how long a requester waits for the outcome
 * @param isImplicit whether ownership automatically follows host I/O
 * @param slice the length of one sampling interval
 * @param slices the number of consecutive intervals in which one other node must have the majority
 * @param commandsMin intervals with fewer commands favour no node
 * @param majorityPercent the required share of commands and of bytes; above 50
 * @param dwellMin the minimum time at one owner before an automatic move
 * @param dwellMax the limit to which that time grows for a volume whose I/O alternates between
 *     nodes
 */
public record MoveSettings(
        Duration offerMax,
        Duration drainMax,
        Duration holdMax,
        Duration requestMax,
        boolean isImplicit,
        Duration slice,
        int slices,
        int commandsMin,
        int majorityPercent,
        Duration dwellMin,
        Duration dwellMax) {
    public MoveSettings {
        Check.argument(
                offerMax.isPositive() && drainMax.isPositive() && slice.isPositive(),
                "times of moves are positive");
        Check.argument(
                holdMax.compareTo(drainMax) > 0,
                "holdMax %s must be more than drainMax %s",
                holdMax,
                drainMax);
        Check.argument(
                requestMax.compareTo(holdMax.plus(offerMax)) > 0,
                "requestMax %s must be more than offerMax and holdMax",
                requestMax);
        Check.argument(
                slices > 0 && commandsMin > 0 && majorityPercent > 50 && majorityPercent <= 100,
                "slices %s, commandsMin %s, majorityPercent %s",
                slices,
                commandsMin,
                majorityPercent);
        Check.argument(
                dwellMin.isPositive() && dwellMax.compareTo(dwellMin) >= 0,
                "dwellMin %s, dwellMax %s",
                dwellMin,
                dwellMax);
    }

    /** Returns the defaults, for a node of the reference size. */
    public static MoveSettings defaults() {
        return new MoveSettings(
                Duration.ofMillis(500),
                Duration.ofMillis(500),
                Duration.ofSeconds(1),
                Duration.ofSeconds(10),
                true,
                Duration.ofSeconds(1),
                5,
                10,
                75,
                Duration.ofSeconds(30),
                Duration.ofMinutes(16));
    }
}
