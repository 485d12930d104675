package io.ashlar.control.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creation that is safe to repeat: with {@code existOk}, a matching object is the answer. */
public final class Creation {
    public record Result<T>(T object, boolean isNew) {}

    private final List<String> differences = new ArrayList<>();

    /** Notes a property in which the existing object may differ from the request. */
    public Creation compare(String property, boolean isEqual) {
        if (!isEqual) {
            differences.add(property);
        }
        return this;
    }

    /**
     * @throws ControlException {@code exists} if any property differs
     */
    public void requireMatch(String what) {
        if (!differences.isEmpty()) {
            throw ControlException.conflict(
                    "exists",
                    what + " exists already, and differs in " + String.join(", ", differences),
                    "choose another name");
        }
    }

    /**
     * Creates an object, or returns the one that exists.
     *
     * @param existing the view of the object of that name, if any; throws if it does not match
     */
    public static <T> Result<T> run(
            @Nullable Boolean existOk, Supplier<Optional<T>> existing, Supplier<T> create) {
        if (!Boolean.TRUE.equals(existOk)) {
            return new Result<>(create.get(), true);
        }
        Optional<T> found = existing.get();
        if (found.isPresent()) {
            return new Result<>(found.get(), false);
        }
        try {
            return new Result<>(create.get(), true);
        } catch (ControlException e) {
            if (!e.is(ControlException.Kind.CONFLICT)) {
                throw e;
            }
            // A concurrent request may have created it.
            return new Result<>(existing.get().orElseThrow(() -> e), false);
        }
    }
}
