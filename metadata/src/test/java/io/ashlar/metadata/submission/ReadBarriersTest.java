package io.ashlar.metadata.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.engine.EngineException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Waits for read barriers: shared, repeated, given up. */
class ReadBarriersTest {
    private static final long INDEX = 7;

    private final FakeTimer timer = new FakeTimer();
    private final List<CompletableFuture<Void>> questions = new ArrayList<>();
    private final ReadBarriers barriers =
            new ReadBarriers(
                    _ -> {
                        CompletableFuture<Void> question = new CompletableFuture<>();
                        questions.add(question);
                        return question;
                    },
                    () -> INDEX,
                    timer);
    private final List<String> told = new ArrayList<>();

    private void ask(String name) {
        barriers.ask(Runnable::run, index -> told.add(name + " " + index));
    }

    /**
     * Protects a leader that is slow: all groups of a deleted pool ask at the same moment, on every
     * node, and what each asks again and again would keep it from answering any.
     */
    @Test
    void manyWhoWaitDoNotAskMoreThanOne() {
        for (int i = 0; i < 200; i++) {
            ask("g" + i);
        }
        for (int i = 0; i < 20; i++) {
            timer.advance(100);
        }
        assertThat(questions).hasSizeBetween(20, 25);
        questions.getLast().complete(null);
        assertThat(told).hasSize(200).allMatch(line -> line.endsWith(" 7"));
        timer.advance(1_000);
        assertThat(questions).hasSizeBetween(20, 25);
    }

    /** Protects who has just seen a change: a question from before it proves nothing to him. */
    @Test
    void aQuestionAnswersOnlyWhoAskedBeforeIt() {
        ask("a");
        ask("b");
        ask("c");
        questions.get(0).complete(null);
        assertThat(told).containsExactly("a 7");
        questions.get(1).complete(null);
        questions.getLast().complete(null);
        assertThat(told).containsExactly("a 7", "b 7", "c 7");
    }

    /** Protects who asks while there is no leader. */
    @Test
    void aQuestionThatFailedIsAskedAgain() {
        ask("a");
        questions.getFirst().completeExceptionally(new EngineException("no leader"));
        assertThat(questions).hasSize(1);
        timer.advance(ReadBarriers.RETRY_MILLIS);
        assertThat(questions).hasSize(2);
        questions.getLast().complete(null);
        assertThat(told).containsExactly("a 7");
    }

    /** Protects callers: they hear of it, once, when there is no answer. */
    @Test
    void whoWaitsTooLongHearsIt() {
        ask("a");
        timer.advance(ReadBarriers.TIMEOUT.toMillis());
        assertThat(told).containsExactly("a -1");
        questions.getLast().complete(null);
        ask("b");
        barriers.close();
        ask("c");
        assertThat(told).containsExactly("a -1", "b -1", "c -1");
    }
}
