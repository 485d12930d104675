package io.ashlar.cli.client;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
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
}
