package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Streams a state export to a file, since it can be larger than the CLI's heap. */
final class StateDownload {
    private static final String CONTENTS = "contents";
    private static final JsonMapper MAPPER =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

    private StateDownload() {}

    /** Returns the response with empty contents: the secrets belong in the file only. */
    static ObjectNode write(ClusterClient client, Path file) throws IOException {
        // Only its owner can read a temporary file.
        Path response =
                Files.createTempFile(file.toAbsolutePath().resolveSibling(""), ".draft", "");
        try {
            client.download(Api.exportBackup(), response);
            ObjectNode fields = MAPPER.createObjectNode();
            DurableFile.write(file, out -> split(response, fields, out), DurableFile.PRIVATE);
            return fields;
        } finally {
            Files.deleteIfExists(response);
        }
    }

    private static void split(Path response, ObjectNode fields, OutputStream contents)
            throws IOException {
        try (JsonParser parser = MAPPER.createParser(response)) {
            int bytes = 0;
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            while (isObject && parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                if (name.equals(CONTENTS)) {
                    bytes = parser.readBinaryValue(contents);
                    fields.put(CONTENTS, "");
                } else {
                    fields.set(name, MAPPER.readTree(parser));
                }
            }
            if (bytes == 0) {
                throw CliException.failed(
                        "the response has no control state; is this the API of an Ashlar node?");
            }
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException e) {
            throw CliException.failed("the node's response is incomplete or malformed; try again");
        }
    }
}
