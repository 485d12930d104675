package io.ashlar.node.api.backups;

import io.ashlar.backup.store.StorageException;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.Routes;
import org.jspecify.annotations.Nullable;

/** Converts the failures of repositories and images to those of the API. */
final class StorageErrors {
    private StorageErrors() {}

    static Routes.Handler handled(Routes.Handler handler) {
        return (request, path) -> {
            try {
                return handler.handle(request, path);
            } catch (StorageException e) {
                throw switch (e.kind()) {
                    case MISSING -> ApiException.of(404, "not_found", e.getMessage());
                    case INVALID -> ApiException.of(400, "invalid", e.getMessage());
                    case DAMAGED -> ApiException.of(409, "backup_damaged", e.getMessage());
                    case UNAVAILABLE, UNREADABLE, UNDELETABLE ->
                            ApiException.of(409, "source_unavailable", e.getMessage());
                };
            }
        };
    }

    static String required(@Nullable String value, String field) {
        if (value == null) {
            throw ApiException.invalid("'" + field + "' is missing", "give it");
        }
        return value;
    }
}
