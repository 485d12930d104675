package io.ashlar.codegen;

import io.ashlar.codegen.ProtoMapperSource.Conversion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.type.TypeMirror;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the parts of one value to the fields of one message, by the rules of {@link
 * ProtoMapping}. Each {@code bind} method appends the statements that write its part, and returns
 * the expression that reads it.
 */
final class MessageBinding {
    private final ProtoMapperSource mapper;
    private final TypeMirror messageType;
    private final List<ProtoField> fields;

    /** The variables in the generated code. */
    private final String builder;

    private final String message;

    private final StringBuilder statements = new StringBuilder();
    private final List<ProtoField> bound = new ArrayList<>();

    /** How many of {@link #bound} hold the key of a map's entry, which its value may repeat. */
    private int keyFields;

    /**
     * A part of the value.
     *
     * @param value the expression for it
     * @param path the components that lead to it
     * @param name of its field; if there is none, the prefix of its components' fields
     */
    private record Part(TypeMirror type, String value, String path, String name) {
        Part as(TypeMirror otherType, String otherValue) {
            return new Part(otherType, otherValue, path, name);
        }
    }

    MessageBinding(
            ProtoMapperSource mapper, TypeMirror messageType, String builder, String message) {
        this.mapper = mapper;
        this.messageType = messageType;
        this.fields = ProtoField.of(messageType, "");
        this.builder = builder;
        this.message = message;
    }

    String statements() {
        return statements.toString();
    }

    String bindWhole(TypeMirror type) {
        boolean isWrapper = Model.is(type, SortedMap.class) && fields.size() == 1;
        String name =
                isWrapper ? fields.getFirst().path() : oneof("kind").isPresent() ? "kind" : "";
        String read = bind(new Part(type, "value", Model.name(Model.element(type)), name));
        checkBound(fields, type);
        return read;
    }

    private void checkBound(List<ProtoField> candidates, TypeMirror type) {
        for (ProtoField field : candidates) {
            if (bound.stream().anyMatch(each -> each.path().startsWith(field.path() + "."))) {
                checkBound(field.children(), type);
            } else if (!isUnused(field.path()) && !bound.contains(field)) {
                throw new Mismatch(
                        "%s has no component for %s.%s", type, messageType, field.path());
            }
        }
    }

    private boolean isUnused(String field) {
        return mapper.rules(messageType, ProtoMapping.Fields::unused).anyMatch(field::equals);
    }

    private String bind(Part part) {
        Optional<String> constant =
                mapper.apply(mapper.rules(messageType, ProtoMapping.Fields::unsetIf), part.name());
        if (constant.isPresent()) {
            String differs = "!Objects.equals(%s, %s)".formatted(part.value(), constant.get());
            return bindIf(differs, () -> bindPresent(part), constant.get());
        }
        if (Model.is(part.type(), Optional.class)) {
            Part content = part.as(Model.argument(part.type(), 0), part.value() + ".get()");
            return bindIf(
                    part.value() + ".isPresent()",
                    () -> "Optional.of(" + bind(content) + ")",
                    "Optional.empty()");
        }
        if (Model.isNullable(part.type())) {
            Part content = part.as(Model.element(part.type()).asType(), part.value());
            return bindIf(part.value() + " != null", () -> bindPresent(content), "null");
        }
        return bindPresent(part);
    }

    private String bindIf(String condition, Supplier<String> present, String absent) {
        int before = bound.size();
        statements.append("if (" + condition + ") {\n");
        String read = present.get();
        statements.append("}\n");
        String isSet =
                bound.stream()
                        .skip(before)
                        .map(field -> field.isSet(message))
                        .collect(Collectors.joining(" || "));
        return "(%s ? %s : %s)".formatted(isSet, read, absent);
    }

    private String bindPresent(Part part) {
        TypeMirror type = part.type();
        ProtoField field = field(part.name());
        Optional<Conversion> adapter =
                mapper.adapters(type)
                        .filter(each -> Model.isKind(each.stored(), ElementKind.RECORD))
                        .findFirst();
        if (field != null
                && field.isRepeated()
                && adapter.isEmpty()
                && !Model.isKind(type, ElementKind.RECORD)) {
            return bindRepeated(part, claim(field));
        }
        if (field != null && !field.isRepeated()) {
            Optional<Conversion> conversion = mapper.conversion(type, field.type());
            if (conversion.isPresent()) {
                return bindField(claim(field), conversion.get(), part.value());
            }
        }
        if (adapter.isPresent()) {
            String variable = mapper.newName("stored");
            statements.append(
                    "var %s = %s;\n".formatted(variable, adapter.get().write(part.value())));
            return adapter.get().read(bindComponents(part.as(adapter.get().stored(), variable)));
        }
        if (Model.isKind(type, ElementKind.RECORD)) {
            return bindComponents(part);
        }
        if (oneof(part.name()).isPresent()) {
            return bindOneof(part);
        }
        throw new Mismatch(
                "%s has no field %s that can hold %s, a %s",
                messageType, part.name(), part.path(), type);
    }

    private String bindField(ProtoField field, Conversion conversion, String value) {
        statements.append(field.put(builder, conversion.write(value))).append('\n');
        return conversion.read(field.get(message));
    }

    private String bindComponents(Part record) {
        var components = Model.components(record.type());
        StringJoiner arguments = new StringJoiner(",\n", "new " + record.type() + "(", ")");
        for (Element component : components) {
            String name = Model.name(component);
            Part part = record.as(component.asType(), record.value() + "." + name + "()");
            if (components.size() > 1 || (!name.equals("value") && field(record.name()) == null)) {
                String prefixed = record.name() + "_" + Model.snakeCase(name);
                String sibling = record.name().replaceFirst("[^.]*$", Model.snakeCase(name));
                part = child(part, name, field(prefixed) != null ? prefixed : sibling);
            }
            arguments.add(bind(part));
        }
        return arguments.toString();
    }

    private Part child(Part part, String component, String field) {
        String path = part.path() + "." + component;
        var renamed = mapper.apply(mapper.rules(messageType, ProtoMapping.Fields::renamed), path);
        return new Part(part.type(), part.value(), path, renamed.orElse(field));
    }

    private String bindOneof(Part union) {
        StringBuilder read = new StringBuilder();
        statements.append("switch (" + union.value() + ") {\n");
        for (TypeMirror record : mapper.cases(union.type())) {
            String name = Model.snakeCase(Model.name(Model.element(record)));
            ProtoField field = field(name);
            if (field == null) {
                throw new Mismatch("%s has no field %s for %s", messageType, name, record);
            }
            if (!isUnused(name)) {
                statements.append("case " + record + " each -> ");
                // An adapter of the union must not take the record, or it would call itself.
                Conversion conversion =
                        ProtoField.isMessage(field.type())
                                ? conversion(record, field)
                                : mapper.unwrapped(record, field.type())
                                        .orElseThrow(() -> cannotHold(field, record));
                String value = bindField(claim(field), conversion, "each");
                read.append("case %s -> %s;\n".formatted(name.toUpperCase(Locale.ROOT), value));
            }
        }
        statements.append("default -> throw ProtoFields.noEncoding(" + union.value() + ");\n}\n");
        return "switch (%s.%s()) {\n%sdefault -> throw ProtoFields.noCase(%1$s);\n}"
                .formatted(message, oneof(union.name()).orElseThrow(), read);
    }

    /** The getter of a oneof's case. */
    private Optional<String> oneof(String name) {
        String getter = name.isEmpty() ? "" : "get" + Model.pascalCase(name) + "Case";
        return Model.method(messageType, getter, 0).map(Model::name);
    }

    private String bindRepeated(Part part, ProtoField field) {
        if (Model.is(part.type(), SortedMap.class) && ProtoField.isMessage(field.type())) {
            var entry =
                    new MessageBinding(
                            mapper,
                            field.type(),
                            mapper.newName("builder"),
                            mapper.newName("message"));
            String read = entry.bindEntries(part, field.get(message), statements);
            entry.checkBound(entry.fields, part.type());
            statements.append(
                    "{\nvar %s = %s;\n%s}\n"
                            .formatted(entry.builder, field.addBuilder(builder), entry.statements));
            return read;
        }
        boolean isSet = Model.is(part.type(), SortedSet.class);
        if (!isSet && !Model.is(part.type(), List.class)) {
            throw new Mismatch(
                    "%s.%s is repeated, and %s is not", messageType, field.path(), part.path());
        }
        Conversion element = conversion(Model.argument(part.type(), 0), field);
        String each = loop(part.value(), statements);
        statements.append(field.put(builder, element.write(each))).append('\n');
        return "ProtoFields.%s(%s, %s -> %s)"
                .formatted(
                        isSet ? "sortedSet" : "list", field.get(message), each, element.read(each));
    }

    /**
     * Binds this message as an entry of a map, or of the maps or sets within a map.
     *
     * @param messages the expression for the entries to read
     * @param loops takes the heads of the loops around this message's statements
     */
    private String bindEntries(Part map, String messages, StringBuilder loops) {
        String next = fields.get(keyFields).path();
        if (Model.is(map.type(), SortedSet.class)) {
            Part element = map.as(Model.argument(map.type(), 0), loop(map.value(), loops));
            return "ProtoFields.sortedSet(%s, %s -> %s)"
                    .formatted(messages, message, bind(child(element, "key", next)));
        }
        String entry = loop(map.value() + ".entrySet()", loops);
        String key =
                bind(
                        child(
                                map.as(Model.argument(map.type(), 0), entry + ".getKey()"),
                                "key",
                                next));
        keyFields = bound.size();
        Part value = map.as(Model.argument(map.type(), 1), entry + ".getValue()");
        ProtoField last = fields.getLast();
        if (!last.isRepeated()
                && (Model.is(value.type(), SortedMap.class)
                        || Model.is(value.type(), SortedSet.class))) {
            String group = mapper.newName("group");
            Part inner = new Part(value.type(), value.value(), map.path() + ".inner", "");
            return "ProtoFields.grouped(%s, %s -> %s, %s -> %s)"
                    .formatted(messages, message, key, group, bindEntries(inner, group, loops));
        }
        String read =
                bind(child(value, "value", fields.size() == keyFields + 1 ? last.path() : ""));
        return "ProtoFields.sortedMap(%s, %s -> %s, %s -> %s)"
                .formatted(messages, message, key, message, read);
    }

    /** Appends the head of a loop, and returns its variable. */
    private String loop(String elements, StringBuilder out) {
        String each = mapper.newName("each");
        out.append("for (var " + each + " : " + elements + ")\n");
        return each;
    }

    private Conversion conversion(TypeMirror type, ProtoField field) {
        return mapper.conversion(type, field.type()).orElseThrow(() -> cannotHold(field, type));
    }

    private Mismatch cannotHold(ProtoField field, TypeMirror type) {
        return new Mismatch("%s.%s cannot hold a %s", messageType, field.path(), type);
    }

    private ProtoField claim(ProtoField field) {
        if (bound.lastIndexOf(field) >= keyFields) {
            throw new Mismatch("two components are stored in %s.%s", messageType, field.path());
        }
        bound.add(field);
        return field;
    }

    private @Nullable ProtoField field(String path) {
        List<ProtoField> candidates = fields;
        if (path.contains(".")) {
            ProtoField parent = field(path.substring(0, path.lastIndexOf('.')));
            candidates = parent == null ? List.of() : parent.children();
        }
        return candidates.stream()
                .filter(field -> field.path().equals(path))
                .findFirst()
                .orElse(null);
    }
}
