package io.ashlar.cli.client;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A snapshot's name on the command line: {@code VOLUME@SNAPSHOT}. */
public record SnapshotName(String volume, String name) {
    /** Parses the name; neither part can contain an at sign. */
    public static final class Converter implements ITypeConverter<SnapshotName> {
        @Override
        public SnapshotName convert(String text) {
            int at = text.indexOf('@');
            if (at <= 0 || at == text.length() - 1 || text.indexOf('@', at + 1) >= 0) {
                throw new TypeConversionException(
                        "'" + text + "' names no snapshot; write VOLUME@SNAPSHOT");
            }
            return new SnapshotName(text.substring(0, at), text.substring(at + 1));
        }
    }

    public Call<Schemas.Snapshot> show() {
        return Api.showSnapshot(volume, name);
    }

    @Override
    public String toString() {
        return volume + "@" + name;
    }

    /**
     * The pages of allocated or changed extents. The first is fetched at once, the others on
     * demand.
     *
     * @param from the base snapshot; null for all allocated extents
     * @param offset where to start, in bytes
     */
    public Stream<Schemas.Extents> extents(
            RetryingClient client, @Nullable String from, long offset) {
        LongFunction<Schemas.Extents> fetch =
                at -> client.call(Api.listExtents(volume, name, from, at, null));
        return Stream.iterate(
                fetch.apply(offset),
                Objects::nonNull,
                page -> page.next() == null ? null : fetch.apply(page.next()));
    }
}
