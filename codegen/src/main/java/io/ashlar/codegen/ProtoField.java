package io.ashlar.codegen;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.lang.model.element.Element;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;

/**
 * A field of a class that protoc has generated.
 *
 * @param path its name, after those of the fields that contain it, as in {@code device.node}
 * @param type of one element, if it is repeated
 */
record ProtoField(String path, TypeMirror type, boolean isRepeated, boolean hasPresence) {
    private static final String NUMBER_SUFFIX = "_FIELD_NUMBER";

    static boolean isMessage(TypeMirror type) {
        return type instanceof DeclaredType
                && Model.method(type, "getDefaultInstance", 0).isPresent();
    }

    /** A message's fields, in the order of their declaration. */
    static List<ProtoField> of(TypeMirror message, String prefix) {
        List<ProtoField> fields = new ArrayList<>();
        for (Element member : Model.element(message).getEnclosedElements()) {
            if (Model.name(member).endsWith(NUMBER_SUFFIX)) {
                String name =
                        Model.name(member).replace(NUMBER_SUFFIX, "").toLowerCase(Locale.ROOT);
                String accessor = Model.pascalCase(name);
                var indexed = Model.method(message, "get" + accessor, 1);
                var getter =
                        indexed.or(() -> Model.method(message, "get" + accessor, 0)).orElseThrow();
                boolean hasPresence = Model.method(message, "has" + accessor, 0).isPresent();
                fields.add(
                        new ProtoField(
                                prefix + name,
                                getter.getReturnType(),
                                indexed.isPresent(),
                                hasPresence));
            }
        }
        return fields;
    }

    /** The fields within this one. */
    List<ProtoField> children() {
        return isMessage(type) && !isRepeated ? of(type, path + ".") : List.of();
    }

    /** The expression for its value in a message. */
    String get(String message) {
        return call(message, "", "get") + (isRepeated ? "List()" : "()");
    }

    /** The statement that sets it in a builder, or adds an element. */
    String put(String builder, String value) {
        return call(builder, "Builder", isRepeated ? "add" : "set") + "(" + value + ");";
    }

    /** The expression that adds an element, and returns the element's builder. */
    String addBuilder(String builder) {
        return call(builder, "Builder", "add") + "Builder()";
    }

    /** The expression for whether a message has a value in it. */
    String isSet(String message) {
        return hasPresence
                ? call(message, "", "has") + "()"
                : "!Objects.equals(%s, %s)"
                        .formatted(get(message), get(message + ".getDefaultInstanceForType()"));
    }

    private String call(String target, String parentSuffix, String verb) {
        String[] names = path.split("\\.");
        StringBuilder call = new StringBuilder(target);
        for (int i = 0; i < names.length - 1; i++) {
            call.append(".get").append(Model.pascalCase(names[i])).append(parentSuffix + "()");
        }
        return call + "." + verb + Model.pascalCase(names[names.length - 1]);
    }
}
