package io.ashlar.http.nbd;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Limits the open exports of a node, each of which can hold 4 MiB of data. Thread-safe. */
final class ExportSlots {
    static final int ALL_MAX = 32;

    /** A project, or a token without one, leaves room for others. */
    static final int PER_TENANT_MAX = 16;

    private final List<String> tenants = new ArrayList<>();

    Slot newSlot() {
        return new Slot();
    }

    /** One connection's share. */
    final class Slot implements AutoCloseable {
        private @Nullable String tenant;

        /** Call it at most once successfully. */
        void take(String by) throws NbdException {
            synchronized (tenants) {
                if (tenants.size() >= ALL_MAX
                        || Collections.frequency(tenants, by) >= PER_TENANT_MAX) {
                    throw new NbdException(
                            NbdException.Kind.FORBIDDEN,
                            "a node serves %s NBD connections, and %s for one project or token; use fewer, or another node"
                                    .formatted(ALL_MAX, PER_TENANT_MAX));
                }
                tenants.add(by);
                tenant = by;
            }
        }

        @Override
        public void close() {
            synchronized (tenants) {
                if (tenant != null) {
                    tenants.remove(tenant);
                    tenant = null;
                }
            }
        }
    }
}
