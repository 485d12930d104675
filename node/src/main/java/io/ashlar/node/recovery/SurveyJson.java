package io.ashlar.node.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.StateExport;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.deser.std.StdConvertingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.StdConvertingSerializer;
import tools.jackson.databind.util.StdConverter;

/**
 * Inventories and surveys as they are sent between nodes. A node's disks usually have the same
 * state export, so one that equals the one before is left empty.
 */
final class SurveyJson {
    private @Nullable StateExport last;

    private SurveyJson() {}

    /** For one document. */
    static JsonMapper mapper() {
        var json = new SurveyJson();
        var module = new SimpleModule();
        module.addSerializer(StateExport.class, new StdConvertingSerializer(json.new Writer()));
        module.addDeserializer(
                StateExport.class, new StdConvertingDeserializer<>(json.new Reader()));
        module.addKeyDeserializer(
                DeviceId.class,
                new KeyDeserializer() {
                    @Override
                    public DeviceId deserializeKey(String key, DeserializationContext context) {
                        return new DeviceId(UUID.fromString(key));
                    }
                });
        return JsonMapper.builder()
                .addModule(module)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    private final class Writer extends StdConverter<StateExport, byte[]> {
        @Override
        public byte[] convert(StateExport export) {
            boolean isRepeated = export.equals(last);
            last = export;
            return isRepeated ? new byte[0] : RecoveryFiles.encode(export);
        }
    }

    private final class Reader extends StdConverter<byte[], StateExport> {
        @Override
        public StateExport convert(byte[] bytes) {
            last = bytes.length == 0 && last != null ? last : RecoveryFiles.decode(bytes);
            return last;
        }
    }
}
