package io.ashlar.codegen;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.type.PrimitiveType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Types;

/**
 * The source of {@code ProtoMapper}: two methods for each pair of a type and a message. They call
 * the helpers of the class {@code ProtoFields}, which must be in the package of the base, or else
 * in the same one.
 */
final class ProtoMapperSource {
    private static final String CLASS =
            """
            %s
            import java.util.Objects;
            import java.util.Optional;

            final class ProtoMapper {
            private ProtoMapper() {}
            %s}
            """;

    private static final String METHODS =
            """

            static %2$s write%3$s(%1$s value) {
            var builder = %2$s.newBuilder();
            %4$sreturn builder.build();
            }

            static %1$s read%3$s(%2$s message) {
            return %5$s;
            }
            """;

    private final Types types;

    /** The annotated class, and its base. */
    private final List<Element> schemas = new ArrayList<>();

    private final ProtoMapping mapping;
    private final StringBuilder methods = new StringBuilder();
    private final Map<String, Conversion> generated = new HashMap<>();

    /** The exceptions that have not applied yet. One that never does is an error. */
    private final Set<String> idleRules = new TreeSet<>();

    private int names;

    /**
     * How a value becomes one of the type {@code stored}, and back.
     *
     * @param writer the format of the expression, with a {@code %s} for its operand
     */
    record Conversion(TypeMirror stored, String writer, String reader) {
        String write(String value) {
            return writer.formatted(value);
        }

        String read(String value) {
            return reader.formatted(value);
        }
    }

    ProtoMapperSource(Types types, Element schema) {
        this.types = types;
        this.mapping = mappingOf(schema);
        schemas.add(schema);
        Model.classes(mapping::base).forEach(base -> schemas.add(Model.element(base)));
    }

    private static ProtoMapping mappingOf(Element schema) {
        return Objects.requireNonNull(schema.getAnnotation(ProtoMapping.class));
    }

    String text() {
        for (ProtoMapping.Fields fields : mapping.exceptions()) {
            idleRules.addAll(List.of(fields.renamed()));
            idleRules.addAll(List.of(fields.unsetIf()));
        }
        for (ProtoMapping.Root root : mapping.roots()) {
            TypeMirror message = Model.classes(root::message).getFirst();
            generate(
                    Model.classes(root::type).getFirst(),
                    message,
                    Model.name(Model.element(message)));
        }
        if (!idleRules.isEmpty()) {
            throw new Mismatch("these exceptions apply to nothing: %s", idleRules);
        }
        String helpers =
                schemas.size() > 1
                        ? "import " + schemas.getLast().getEnclosingElement() + ".ProtoFields;"
                        : "";
        return CLASS.formatted(helpers, methods);
    }

    String newName(String stem) {
        return stem + ++names;
    }

    /** Empty if a field of the type {@code stored} cannot hold the whole value. */
    Optional<Conversion> conversion(TypeMirror type, TypeMirror stored) {
        if (types.isSameType(boxed(type), boxed(stored))) {
            return Optional.of(new Conversion(stored, "%s", "%s"));
        }
        Optional<Conversion> adapter =
                adapters(type).filter(each -> types.isSameType(each.stored(), stored)).findFirst();
        if (adapter.isPresent()) {
            return adapter;
        }
        if (ProtoField.isMessage(stored)) {
            Conversion known = generated.get(type + " " + stored);
            return Optional.of(
                    known != null
                            ? known
                            : generate(type, stored, newName(Model.name(Model.element(stored)))));
        }
        if (Model.isKind(type, ElementKind.ENUM)) {
            return enumConversion(type, stored);
        }
        return unwrapped(type, stored);
    }

    /** Stores a record as its only component. */
    Optional<Conversion> unwrapped(TypeMirror type, TypeMirror stored) {
        if (Model.isKind(type, ElementKind.RECORD) && Model.components(type).size() == 1) {
            Element only = Model.components(type).getFirst();
            return conversion(only.asType(), stored)
                    .map(inner ->
                            new Conversion(
                                    stored,
                                    inner.write("%s." + Model.name(only) + "()"),
                                    "new " + type + "(" + inner.reader() + ")"));
        }
        return Optional.empty();
    }

    private TypeMirror boxed(TypeMirror type) {
        return type.getKind().isPrimitive()
                ? types.boxedClass((PrimitiveType) type).asType()
                : type;
    }

    private Conversion generate(TypeMirror type, TypeMirror message, String name) {
        var conversion = new Conversion(message, "write" + name + "(%s)", "read" + name + "(%s)");
        generated.put(type + " " + message, conversion);
        var binding = new MessageBinding(this, message, "builder", "message");
        String read = binding.bindWhole(type);
        methods.append(METHODS.formatted(type, message, name, binding.statements(), read));
        return conversion;
    }

    private static Optional<Conversion> enumConversion(TypeMirror type, TypeMirror stored) {
        if (stored.getKind() == TypeKind.INT) {
            return Optional.of(
                    new Conversion(
                            stored,
                            "%s.ordinal()",
                            "ProtoFields.constant(" + type + ".values(), %s)"));
        }
        List<String> expected = new ArrayList<>(Model.constants(type));
        expected.add("UNRECOGNIZED");
        if (!Model.isKind(stored, ElementKind.ENUM) || !Model.constants(stored).equals(expected)) {
            return Optional.empty();
        }
        return Optional.of(
                new Conversion(
                        stored,
                        stored + ".valueOf(%s.name())",
                        "ProtoFields.constant(" + type + ".values(), %s.ordinal())"));
    }

    /** A reader with a second parameter, the class, serves the subtypes too. */
    Stream<Conversion> adapters(TypeMirror type) {
        return schemas.stream().flatMap(schema -> adapters(schema, type));
    }

    private Stream<Conversion> adapters(Element schema, TypeMirror type) {
        List<Conversion> adapters = new ArrayList<>();
        for (ExecutableElement reader : ElementFilter.methodsIn(schema.getEnclosedElements())) {
            boolean takesClass = reader.getParameters().size() == 2;
            TypeMirror result = reader.getReturnType();
            if (Model.name(reader).startsWith("read")
                    && (takesClass
                            ? types.isSubtype(type, types.erasure(result))
                            : types.isSameType(type, result))) {
                String operands = takesClass ? "(%s, " + type + ".class)" : "(%s)";
                adapters.add(
                        new Conversion(
                                reader.getParameters().getFirst().asType(),
                                schema + ".write(%s)",
                                schema + "." + Model.name(reader) + operands));
            }
        }
        return adapters.stream();
    }

    /** The records that an interface's oneof must have a field for. */
    List<TypeMirror> cases(TypeMirror union) {
        for (ProtoMapping.Root root : mapping.roots()) {
            if (types.isSameType(Model.classes(root::type).getFirst(), union)) {

                return Model.classes(root::cases).stream()
                        .flatMap(sealed -> Model.cases(sealed).stream())
                        .toList();
            }
        }
        return Model.cases(union);
    }

    /** One attribute of a message's exceptions. */
    Stream<String> rules(TypeMirror message, Function<ProtoMapping.Fields, String[]> attribute) {
        return schemas.stream()
                .flatMap(schema -> Stream.of(mappingOf(schema).exceptions()))
                .filter(fields ->
                        Model.classes(fields::of).stream()
                                .anyMatch(each -> types.isSameType(each, message)))
                .flatMap(fields -> Stream.of(attribute.apply(fields)));
    }

    /** The right side of the first rule whose left side is the end of the path. */
    Optional<String> apply(Stream<String> rules, String path) {
        Optional<String> found =
                rules.filter(rule -> ("." + path).endsWith("." + rule.split("=")[0])).findFirst();
        found.ifPresent(idleRules::remove);
        return found.map(rule -> rule.split("=")[1]);
    }
}
