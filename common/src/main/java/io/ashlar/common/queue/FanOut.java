package io.ashlar.common.queue;

import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;

/** Joins asynchronous actions whose callbacks all run on the caller's thread. */
public final class FanOut {
    private FanOut() {}

    /** Starts the action for each element, and runs {@code done} when all have completed. */
    public static <T> void forAll(
            Collection<T> all, BiConsumer<T, Runnable> action, Runnable done) {
        int[] left = {all.size() + 1};
        Runnable one =
                () -> {
                    if (--left[0] == 0) {
                        done.run();
                    }
                };
        List.copyOf(all).forEach(each -> action.accept(each, one));
        one.run();
    }
}
