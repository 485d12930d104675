package io.ashlar.chunkstore.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Linux reports a write-back error to one fsync only. No other may count as a success. */
class FsyncFailureTest {
    private final ForgetfulDisk disk = new ForgetfulDisk();

    @Test
    void aCommitFailsAfterAnotherThreadsFsyncTookTheError() throws IOException {
        NumberedStore numbered = NumberedStore.create(disk, new ForgetfulDisk());
        numbered.writeCached(1, 1);
        disk.failNextForce(() -> {});
        assertThatThrownBy(numbered.store::fsyncFile).isInstanceOf(IOException.class);

        assertThatThrownBy(numbered.store::fsync).hasMessageContaining("Input/output error");
        assertThat(numbered.store.isAllFsynced()).isFalse();
    }

    @Test
    void aCommitFailsWhileAnotherThreadsFsyncIsTakingTheError() throws IOException {
        NumberedStore numbered = NumberedStore.create(disk, new ForgetfulDisk());
        PayloadStore.Mark mark = numbered.store.mark(true, new byte[0]);
        numbered.writeCached(1, 1);
        FutureTask<Boolean> commit =
                new FutureTask<>(() -> {
                    numbered.store.fsync();
                    return true;
                });
        disk.failNextForce(() -> {
            Thread writer = Thread.ofPlatform().start(commit);
            while (writer.getState() == Thread.State.RUNNABLE) { // until it waits or has ended
                Thread.onSpinWait();
            }
        });
        assertThatThrownBy(() -> numbered.store.release(mark)).isInstanceOf(IOException.class);

        assertThatThrownBy(commit::get).hasCauseInstanceOf(IOException.class);
    }
}
