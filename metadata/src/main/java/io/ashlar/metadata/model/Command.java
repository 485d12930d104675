package io.ashlar.metadata.model;

import io.ashlar.common.Check;
import io.ashlar.common.version.FormatVersion;

/**
 * A change of the control state. The proposer chooses all random values and timestamps and includes
 * them in the command. Each command carries its precondition; if that does not hold, it is rejected
 * and changes nothing. Each feature has a sealed interface with its commands.
 */
public interface Command {
    /**
     * The {@link FormatVersion} that a node needs to decode and apply this command. It is refused
     * until that version is active.
     */
    default int formatVersion() {
        return FormatVersion.BASELINE;
    }

    /** A command that is new in format version 2. Its encoding is in {@code control.proto}. */
    interface Version2 extends Command {
        @Override
        default int formatVersion() {
            return 2;
        }
    }

    /** A command that is new in format version 3. It is encoded like those of version 2. */
    interface Version3 extends Version2 {
        @Override
        default int formatVersion() {
            return 3;
        }
    }

    /** A command that is new in format version 4. It is encoded like those of version 2. */
    interface Version4 extends Version3 {
        @Override
        default int formatVersion() {
            return 4;
        }
    }

    /** A command that is new in format version 5. It is encoded like those of version 2. */
    interface Version5 extends Version4 {
        @Override
        default int formatVersion() {
            return 5;
        }
    }

    /** A command that is new in format version 6. It is encoded like those of version 2. */
    interface Version6 extends Version5 {
        @Override
        default int formatVersion() {
            return 6;
        }
    }

    /** A command that records an API request. No other command may contain it. */
    interface Request extends Command {}

    static void checkIsNoRequest(Command change) {
        Check.argument(!(change instanceof Request), "a request within a request");
    }
}
