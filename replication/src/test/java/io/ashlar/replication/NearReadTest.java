package io.ashlar.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class NearReadTest {
    private static final PgRequest.Read READ =
            new PgRequest.Read(new PgId(1, 2), 3, new ChunkId(new VolumeId(4), 1, 0), 0, 4096);

    /** Everything runs at once, on one thread. */
    private static final class Here implements Shard {
        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Cancellable schedule(long delayNanos, Runnable task) {
            throw new UnsupportedOperationException();
        }
    }

    private final List<Consumer<PgReply>> primaries = new ArrayList<>();
    private final List<PgReply> replies = new ArrayList<>();
    private int cancelled;

    private LocalRead read() {
        return new LocalRead(
                READ,
                (request, shard, done) -> {
                    assertThat(request).isEqualTo(READ);
                    primaries.add(done);
                    return () -> cancelled++;
                },
                new Here(),
                replies::add);
    }

    /** The point of it: nobody else is asked. */
    @Test
    void whatTheSecondaryAnswersIsTheAnswer() {
        read().onAnswer(Optional.of(PgReply.DONE));
        assertThat(replies).containsExactly(PgReply.DONE);
        assertThat(primaries).isEmpty();
    }

    /** A secondary that is not sure says nothing, and the owner still gets its answer. */
    @Test
    void whatTheSecondaryDoesNotAnswerIsForThePrimary() {
        read().onAnswer(Optional.empty());
        assertThat(replies).isEmpty();
        primaries.getFirst().accept(PgReply.DONE);
        assertThat(replies).containsExactly(PgReply.DONE);
    }

    /** An owner that has given a read up never hears of it again. */
    @Test
    void whatWasGivenUpIsNeverAnswered() {
        LocalRead early = read();
        early.cancel();
        early.onAnswer(Optional.of(PgReply.DONE));
        early.onAnswer(Optional.empty());
        assertThat(primaries).isEmpty();

        LocalRead late = read();
        late.onAnswer(Optional.empty());
        late.cancel();
        assertThat(cancelled).isEqualTo(1);
        primaries.getFirst().accept(PgReply.DONE);
        assertThat(replies).isEmpty();
    }
}
