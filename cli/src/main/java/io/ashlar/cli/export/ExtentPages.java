package io.ashlar.cli.export;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.RetryingClient;
import io.ashlar.cli.client.SnapshotName;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Iterates over a snapshot's allocated or changed extents, fetching them page by page. */
public final class ExtentPages implements Iterator<Schemas.Extent> {
    private final RetryingClient client;
    private final SnapshotName snapshot;
    private final @Nullable String from;
    private Iterator<Schemas.Extent> page = List.<Schemas.Extent>of().iterator();
    private @Nullable Long next;

    /**
     * @param from the base snapshot; null for all allocated extents
     * @param offset where to start, in bytes
     */
    public ExtentPages(
            RetryingClient client, SnapshotName snapshot, @Nullable String from, long offset) {
        this.client = client;
        this.snapshot = snapshot;
        this.from = from;
        this.next = offset;
    }

    @Override
    public boolean hasNext() {
        while (!page.hasNext() && next != null) {
            Schemas.Extents answer =
                    client.call(
                            Api.listExtents(snapshot.volume(), snapshot.name(), from, next, null));
            page = answer.extents().iterator();
            next = answer.next();
        }
        return page.hasNext();
    }

    @Override
    public Schemas.Extent next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.next();
    }
}
