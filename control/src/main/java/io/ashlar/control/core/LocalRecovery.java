package io.ashlar.control.core;

import io.ashlar.api.Schemas;

/** This node's part in a recovery. Thread-safe. */
public interface LocalRecovery {
    /** Returns what the step has found; throws a {@link ControlException} if it is refused. */
    byte[] take(Schemas.RecoveryStep step);
}
