package io.ashlar.systemtests.multipath;

import io.ashlar.systemtests.iscsi.ScsiCommand;
import io.ashlar.systemtests.iscsi.ScsiResult;
import java.io.IOException;

/** An answer that a multipath host would hand on to the application as an I/O error. */
public final class HardError extends IOException {
    private final transient ScsiResult result;
    private final boolean wasRetried;

    HardError(ScsiCommand command, ScsiResult result, boolean wasRetried) {
        super(result + " for " + command);
        this.result = result;
        this.wasRetried = wasRetried;
    }

    public ScsiResult result() {
        return result;
    }

    /** Whether there was an earlier attempt, which may have taken effect. */
    public boolean wasRetried() {
        return wasRetried;
    }
}
