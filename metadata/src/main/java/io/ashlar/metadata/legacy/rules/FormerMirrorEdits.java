package io.ashlar.metadata.legacy.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorExtras;
import io.ashlar.metadata.mirrors.MirrorLimits;
import io.ashlar.metadata.mirrors.rules.MirrorEdit;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Set;
import java.util.UUID;

/** How a command changed a mirror before format version 4. */
final class FormerMirrorEdits {
    private FormerMirrorEdits() {}

    /** Tries to rename a mirrored snapshot although it is locked. */
    static class Version3 extends MirrorEdit {
        Version3(Step step, Command command, Mirror mirror) {
            super(step, command, mirror);
        }

        @Override
        protected LockBook locks() {
            return LockBook.EMPTY;
        }
    }

    /** Has no {@link MirrorExtras}, and none of the bounds in {@link MirrorLimits}. */
    static final class Version2 extends Version3 {
        Version2(Step step, Command command, Mirror mirror) {
            super(step, command, mirror);
        }

        @Override
        protected void requireRoom(boolean condition, Outcome.Reason reason, String problem) {}

        @Override
        protected void recordAttributes() {}

        @Override
        protected void keepAsFormerCopy(VolumeRecord copy) {}

        @Override
        protected void dropIncompleteCopies(Set<VolumeId> kept) {}

        @Override
        protected void recordRequest(UUID point) {}

        @Override
        protected void inheritMismatch(String mismatch) {}

        @Override
        protected void prepareResync() {}
    }
}
