package io.ashlar.cli;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.ashlar.common.Check;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.wire.proto.Format5Proto;
import io.ashlar.metadata.wire.proto.Proto;
import io.ashlar.replication.PeerMessage;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What defines the formats that nodes exchange and store, as lines of text: the records and enums
 * in messages, commands and the control state, the constants of the codecs, the fields of the
 * protobuf schema, and the golden files.
 */
final class FormatInventory {
    /** The classes whose constants are codes, offsets and limits of a format. */
    private static final Pattern CODECS =
            Pattern.compile(
                    "io\\.ashlar\\.(\\w+\\.(wire|legacy\\.formats)\\..*|.*\\.("
                            + "Limits|SessionImage|ReservationCodec|PeerQueries|StateFile|LearnState"
                            + "|PeerFrame|Hello|HelloAck|HelloRefused|LinkSignal"
                            + "|DeviceIdentity|Superblock|JournalRecord|SyncMarker|PageMap|FlushStamp"
                            + "|Keys|BlockRecord|Unit|GroupRecords|ChangeRecords|Seal|StripeMapCodec))");

    private static final List<String> PACKAGES =
            List.of(
                    "io.ashlar.common",
                    "io.ashlar.chunkstore",
                    "io.ashlar.metadata",
                    "io.ashlar.replication",
                    "io.ashlar.volume",
                    "io.ashlar.node.identity");

    private static final List<String> MODULES = List.of("metadata", "replication", "volume");

    private final SortedSet<String> lines = new TreeSet<>();
    private final SortedMap<String, Class<?>> records = new TreeMap<>();
    private final Set<Type> seen = new HashSet<>();

    FormatInventory() throws IOException, IllegalAccessException {
        FormatVersion.KNOWN.forEach(version -> lines.add("fixed " + version));
        for (String module : MODULES) {
            addGoldenFiles(module);
        }
        List.of(Outcome.class, ControlState.class, StateExport.class).forEach(this::addType);
        Proto.getDescriptor().getMessageTypes().forEach(this::addMessage);
        Format5Proto.getDescriptor().getMessageTypes().forEach(this::addMessage);
        var importer =
                new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS);
        for (JavaClass found : importer.importPackages(PACKAGES)) {
            if (found.isAssignableTo(PeerMessage.class) || found.isAssignableTo(Command.class)) {
                addType(found.reflect());
            }
            if (CODECS.matcher(found.getName()).matches()
                    && !found.isAnonymousClass()
                    && !found.getPackageName().equals(Proto.class.getPackageName())) {
                addConstants(found.reflect());
            }
        }
    }

    /** Those that begin with "fixed" must hold in every later version, too. */
    SortedSet<String> lines() {
        return lines;
    }

    /** The record classes, by their lines. */
    SortedMap<String, Class<?>> records() {
        return records;
    }

    /** A text file has a sample per line, so that later versions can add theirs. */
    private void addGoldenFiles(String module) throws IOException {
        Path directory = Path.of("..", module, "src/test/resources/golden");
        try (var files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                List<String> text = Files.readAllLines(file);
                boolean isList = file.toString().endsWith(".txt");
                for (String sample : isList ? text : List.of(String.join("", text))) {
                    byte[] bytes = sample.getBytes(StandardCharsets.UTF_8);
                    lines.add(
                            "fixed %s/%s %08x"
                                    .formatted(
                                            module,
                                            file.getFileName(),
                                            Crc32c.of(bytes, 0, bytes.length)));
                }
            }
        }
    }

    private void addMessage(Descriptor message) {
        for (FieldDescriptor field : message.getFields()) {
            String type =
                    switch (field.getType()) {
                        case MESSAGE -> field.getMessageType().getName();
                        case ENUM -> field.getEnumType().getName();
                        default -> field.getType().name();
                    };
            Check.argument(!field.isMapField(), "%s is a map, which has no order", field);
            lines.add(
                    "fixed proto %s.%s = %d %s%s"
                            .formatted(
                                    message.getName(),
                                    field.getName(),
                                    field.getNumber(),
                                    field.isRepeated() ? "repeated " : "",
                                    type));
            if (field.getType() == FieldDescriptor.Type.ENUM) {
                for (var value : field.getEnumType().getValues()) {
                    lines.add("fixed proto %s.%s = %d".formatted(type, value, value.getNumber()));
                }
            }
        }
        message.getNestedTypes().forEach(this::addMessage);
    }

    private void addType(Type type) {
        if (!seen.add(type)) {
            return;
        }
        if (type instanceof ParameterizedType generic) {
            Arrays.stream(generic.getActualTypeArguments()).forEach(this::addType);
        } else if (type instanceof Class<?> plain && plain.getName().startsWith("io.ashlar.")) {
            if (plain.isEnum()) {
                lines.add(
                        "enum " + nameOf(plain) + " " + Arrays.toString(plain.getEnumConstants()));
            } else if (plain.isRecord()) {
                addRecord(plain);
            } else if (plain.isSealed()) {
                Arrays.stream(plain.getPermittedSubclasses()).forEach(this::addType);
            }
        }
    }

    private void addRecord(Class<?> record) {
        List<Type> fields =
                Arrays.stream(record.getRecordComponents())
                        .map(RecordComponent::getGenericType)
                        .toList();
        String line =
                fields.stream()
                        .map(FormatInventory::nameOf)
                        .collect(Collectors.joining(", ", "record " + nameOf(record) + "(", ")"));
        lines.add(line);
        records.put(line, record);
        fields.forEach(this::addType);
    }

    private void addConstants(Class<?> codec) throws IllegalAccessException {
        boolean isMessage = PeerMessage.class.isAssignableFrom(codec);
        if (isMessage && codec.isInterface() && codec.getSimpleName().endsWith("Codec")) {
            return;
        }
        List<Field> fields = new ArrayList<>(List.of(codec.getDeclaredFields()));
        if (isMessage) {
            // A message inherits its type from its generated codec.
            Arrays.stream(codec.getFields())
                    .filter(field -> field.getName().equals("TYPE"))
                    .forEach(fields::add);
        }
        for (Field field : fields) {
            if (Modifier.isStatic(field.getModifiers())
                    && field.getType().isPrimitive()
                    && !field.isSynthetic()) {
                field.setAccessible(true);
                lines.add(
                        "constant "
                                + nameOf(codec)
                                + "."
                                + field.getName()
                                + " "
                                + field.get(null));
            }
        }
    }

    /** Without packages, and a command without its feature, so that a class can move. */
    private static String nameOf(Type type) {
        return type.getTypeName()
                .replaceAll("\\b([a-z]+\\.)+", "")
                .replaceAll("\\w+Command[$]", "Command.")
                .replace('$', '.');
    }
}
