package io.ashlar.metadata.model;

import io.ashlar.common.Check;

/**
 * A change of the control state. The proposer chooses all random values and timestamps and includes
 * them in the command. Each command carries its precondition; if that does not hold, it is rejected
 * and changes nothing. Each feature has a sealed interface with its commands.
 */
public interface Command {
    /** A command that is refused until format version 6 is active. */
    interface Version6 extends Command {}

    /** A command that records an API request. No other command may contain it. */
    interface Request extends Command {}

    static void checkIsNoRequest(Command change) {
        Check.argument(!(change instanceof Request), "a request within a request");
    }
}
