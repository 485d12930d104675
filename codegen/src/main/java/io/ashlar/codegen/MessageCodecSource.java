package io.ashlar.codegen;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Types;

/**
 * The source of a message's codec, by the rules of {@link Encoded}. Each {@code code} method
 * appends the statements that write a value, and returns the expression that reads it.
 */
final class MessageCodecSource {
    private static final String INTERFACE =
            """
            import io.ashlar.common.FormatVersion;
            import io.ashlar.common.data.Wire;
            import io.netty.buffer.ByteBuf;
            import java.util.Optional;

            public interface %1$sCodec extends io.ashlar.replication.PeerMessage {
            @Override
            default int type() {
            return %2$s.TYPE;
            }
            %3$s
            @Override
            default void encode(ByteBuf out) {
            var message = (%2$s) this;
            %4$s}

            static %2$s decode(ByteBuf in) {
            return %5$s;
            }
            }
            """;

    private static final String VERSION =
            """

            @Override
            default int wireVersion() {
            return FormatVersion.numbered(%s).wire();
            }
            """;

    private final Types types;
    private final Element message;
    private final Encoded encoded;
    private final TypeMirror values;
    private final StringBuilder statements = new StringBuilder();
    private int variables;

    MessageCodecSource(Types types, Element message) {
        this.types = types;
        this.message = message;
        this.encoded = Objects.requireNonNull(message.getAnnotation(Encoded.class));
        this.values = Model.classes(encoded::value).getFirst();
    }

    String text() {
        if (Model.method(values, "writeHead", 1).isPresent()) {
            statements.append(values + ".writeHead(out);\n");
        }
        String read = codeComponents(message.asType(), "message");
        String version = encoded.since() == 0 ? "" : VERSION.formatted(encoded.since());
        return INTERFACE.formatted(Model.name(message), message, version, statements, read);
    }

    private String codeComponents(TypeMirror record, String value) {
        StringJoiner arguments = new StringJoiner(",\n", "new " + Model.element(record) + "(", ")");
        for (Element component : Model.components(record)) {
            TypeMirror type = component.asType();
            String part = value + "." + Model.name(component) + "()";
            if (type.getAnnotationMirrors().toString().contains("Nullable")) {
                arguments.add(codeIf(part + " != null", type, part, component) + " : null");
            } else if (Model.is(type, Optional.class)) {
                String read =
                        codeIf(
                                part + ".isPresent()",
                                Model.argument(type, 0),
                                part + ".get()",
                                component);
                arguments.add("Optional.ofNullable(" + read + " : null)");
            } else {
                arguments.add(code(type, part, component));
            }
        }
        return arguments.toString();
    }

    /** The expression lacks its alternative. */
    private String codeIf(String condition, TypeMirror type, String value, Element component) {
        statements.append("out.writeBoolean(%s);\nif (%1$s) {\n".formatted(condition));
        String read = code(type, value, component);
        statements.append("}\n");
        return "Wire.readBoolean(in) ? " + read;
    }

    private String code(TypeMirror type, String value, Element component) {
        Optional<String> pair = pair(type, component);
        if (pair.isPresent()) {
            statements.append("%s.write%s(out, %s);\n".formatted(values, pair.get(), value));
            return "%s.read%s(in)".formatted(values, pair.get());
        }
        if (type.getKind().isPrimitive()) {
            String name = Model.pascalCase(type.toString());
            statements.append("out.write%s(%s);\n".formatted(name, value));
            return "Wire.read%s(in)".formatted(name);
        }
        if (Model.is(type, String.class)) {
            statements.append("Wire.writeString(out, %s);\n".formatted(value));
            return "Wire.readString(in, %s)".formatted(max(component));
        }
        if (Model.is(type, List.class)) {
            String each = "each" + ++variables;
            statements.append(
                    "out.writeInt(%s.size());\nfor (var %s : %1$s) {\n".formatted(value, each));
            String element = code(Model.argument(type, 0), each, component);
            statements.append("}\n");
            return "Wire.readList(in, %s, () -> %s)".formatted(max(component), element);
        }
        if (Model.isKind(type, ElementKind.RECORD)) {
            return codeComponents(type, value);
        }
        throw new Mismatch("%s has no codec for %s, a %s", values, component, type);
    }

    /** The name of the pair of methods that codes a type. */
    private Optional<String> pair(TypeMirror type, Element component) {
        Encoded.As chosen = component.getAnnotation(Encoded.As.class);
        if (chosen != null) {
            return Optional.of(chosen.value());
        }
        for (ExecutableElement reader :
                ElementFilter.methodsIn(Model.element(values).getEnclosedElements())) {
            String name = Model.name(reader).replaceFirst("^read", "");
            if (types.isSameType(reader.getReturnType(), type)
                    && reader.getParameters().size() == 1
                    && Model.method(values, "write" + name, 2).isPresent()) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    private static int max(Element component) {
        Encoded.Max max = component.getAnnotation(Encoded.Max.class);
        if (max == null) {
            throw new Mismatch("%s needs a @Max", component);
        }
        return max.value();
    }
}
