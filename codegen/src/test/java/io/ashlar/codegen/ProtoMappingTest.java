package io.ashlar.codegen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Protects the formats from a record that does not match its message. The golden files of {@code
 * metadata} test the generated code.
 */
class ProtoMappingTest {
    /** {@code Message} has as much of a class from protoc as the processor looks at. */
    private static final String SOURCE =
            """
            package sample;
            import io.ashlar.codegen.ProtoMapping;

            @ProtoMapping(
                roots = @ProtoMapping.Root(type = Schema.Value.class, message = Schema.Message.class),
                exceptions = @ProtoMapping.Fields(of = Schema.Message.class, renamed = {%s}))
            class Schema {
                record Value(%s) {}
                record Id(long value) {}

                abstract static class Message {
                    static final int NAME_FIELD_NUMBER = 1;
                    static final int VOLUME_FIELD_NUMBER = 2;
                    abstract Message getDefaultInstance();
                    abstract String getName();
                    abstract long getVolume();
                }
            }
            """;

    @TempDir Path directory;

    private String errors(String components, String renamed) throws IOException {
        Path source =
                Files.writeString(
                        directory.resolve("Schema.java"), SOURCE.formatted(renamed, components));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter output = new StringWriter();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            var options = List.of("-proc:only", "-s", directory.toString());
            var task =
                    compiler.getTask(
                            output, files, null, options, null, files.getJavaFileObjects(source));
            task.setProcessors(List.of(new CodecProcessor()));
            return task.call() ? "" : output.toString();
        }
    }

    @Test
    void componentsAreMatchedByName() throws IOException {
        assertThat(errors("Id volume, String label", "\"label=name\"")).isEmpty();
        assertThat(directory.resolve("sample/ProtoMapper.java"))
                .content()
                .contains("setVolume(value.volume().value())", "setName(value.label())");
    }

    @Test
    void eachKindOfMismatchFailsTheBuild() throws IOException {
        assertThat(errors("String name", "")).contains("no component for", "Message.volume");
        assertThat(errors("String name, Id volume, long layer", "")).contains("no field layer");
        assertThat(errors("String name, int volume", "")).contains("no field volume that can hold");
        assertThat(errors("String name, Id volume, long layer", "\"layer=volume\""))
                .contains("two components");
        assertThat(errors("String name, Id volume", "\"label=name\"")).contains("apply to nothing");
    }
}
