package io.ashlar.codegen;

import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Types;

/**
 * Derives the code for one record, by the rules of {@link Encoded}. Each {@code code} method
 * appends the statements that write a value, and returns the expression that reads it.
 */
final class RecordCoder {
    /** The methods {@code readName} and {@code writeName} of a class. */
    private record Pair(TypeMirror owner, String name) {}

    final StringBuilder statements = new StringBuilder();
    private final Types types;
    private final List<TypeMirror> values;
    private int variables;

    RecordCoder(Types types, List<TypeMirror> values) {
        this.types = types;
        this.values = values;
    }

    String codeComponents(TypeMirror record, String value) {
        StringJoiner arguments = new StringJoiner(",\n", "new " + Model.element(record) + "(", ")");
        for (Element component : Model.components(record)) {
            TypeMirror type = component.asType();
            String part = value + "." + Model.name(component) + "()";
            if (type.getAnnotationMirrors().toString().contains("Nullable")) {
                arguments.add(codeIf(part + " != null", type, part, component) + " : null");
            } else if (Model.is(type, Optional.class) && pair(type, component).isEmpty()) {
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
        if (pair(type, component).orElse(null) instanceof Pair(TypeMirror owner, String name)) {
            statements.append("%s.write%s(out, %s);\n".formatted(owner, name, value));
            return "%s.read%s(in)".formatted(owner, name);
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

    private Optional<Pair> pair(TypeMirror type, Element component) {
        Encoded.As chosen = component.getAnnotation(Encoded.As.class);
        if (chosen != null) {
            return Optional.of(new Pair(values.getFirst(), chosen.value()));
        }
        for (TypeMirror owner : values) {
            for (ExecutableElement reader :
                    ElementFilter.methodsIn(Model.element(owner).getEnclosedElements())) {
                String name = Model.name(reader).replaceFirst("^read", "");
                if (types.isSameType(reader.getReturnType(), type)
                        && reader.getParameters().size() == 1
                        && Model.method(owner, "write" + name, 2).isPresent()) {
                    return Optional.of(new Pair(owner, name));
                }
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
