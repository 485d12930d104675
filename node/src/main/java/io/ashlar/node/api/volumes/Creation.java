package io.ashlar.node.api.volumes;

import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creation that is safe to repeat: with {@code existOk}, a matching object is the answer. */
public final class Creation {
    private final List<String> differences = new ArrayList<>();

    /** Notes a property in which the existing object may differ from the request. */
    public Creation compare(String property, boolean isEqual) {
        if (!isEqual) {
            differences.add(property);
        }
        return this;
    }

    /**
     * @throws ApiException {@code exists} if any property differs
     */
    public void requireMatch(String what) {
        if (!differences.isEmpty()) {
            throw new ApiException(
                    409,
                    "exists",
                    what + " exists already, and differs in " + String.join(", ", differences),
                    "choose another name");
        }
    }

    /**
     * Answers 201 with a new object, or 200 with an existing one.
     *
     * @param existing the view of the object of that name, if any; throws if it does not match
     */
    public static ApiResponse run(
            @Nullable Boolean existOk, Supplier<Optional<?>> existing, Supplier<Object> create) {
        if (!Boolean.TRUE.equals(existOk)) {
            return ApiResponse.created(create.get());
        }
        Optional<?> found = existing.get();
        if (found.isPresent()) {
            return ApiResponse.ok(found.get());
        }
        try {
            return ApiResponse.created(create.get());
        } catch (ApiException e) {
            if (e.status() != 409) {
                throw e;
            }
            // A concurrent request may have created it.
            return ApiResponse.ok(existing.get().orElseThrow(() -> e));
        }
    }
}
