package io.ashlar.codegen;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.RecordComponentElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.MirroredTypesException;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;

/** Questions about the compiler's model of types, and the spellings of names. */
final class Model {
    private Model() {}

    static TypeElement element(TypeMirror type) {
        return (TypeElement) ((DeclaredType) type).asElement();
    }

    static boolean isKind(TypeMirror type, ElementKind kind) {
        return type instanceof DeclaredType && element(type).getKind() == kind;
    }

    static boolean is(TypeMirror type, Class<?> raw) {
        return type instanceof DeclaredType
                && element(type).getQualifiedName().contentEquals(raw.getName());
    }

    static boolean isNullable(TypeMirror type) {
        return type.getAnnotationMirrors().stream()
                .anyMatch(each -> name(each.getAnnotationType().asElement()).equals("Nullable"));
    }

    static TypeMirror argument(TypeMirror type, int index) {
        return ((DeclaredType) type).getTypeArguments().get(index);
    }

    static List<? extends RecordComponentElement> components(TypeMirror record) {
        return element(record).getRecordComponents();
    }

    static Optional<ExecutableElement> method(TypeMirror type, String name, int parameters) {
        return ElementFilter.methodsIn(element(type).getEnclosedElements()).stream()
                .filter(method -> method.getSimpleName().contentEquals(name))
                .filter(method -> method.getParameters().size() == parameters)
                .findFirst();
    }

    static List<String> constants(TypeMirror enumeration) {
        return element(enumeration).getEnclosedElements().stream()
                .filter(member -> member.getKind() == ElementKind.ENUM_CONSTANT)
                .map(Model::name)
                .toList();
    }

    /** The classes that implement a sealed interface; any other type itself. */
    static List<TypeMirror> cases(TypeMirror type) {
        if (!element(type).getModifiers().contains(Modifier.SEALED)) {
            return List.of(type);
        }
        return element(type).getPermittedSubclasses().stream()
                .flatMap(subtype -> cases(subtype).stream())
                .distinct()
                .toList();
    }

    /** An annotation's classes are not loaded; the compiler reports them through an exception. */
    static List<TypeMirror> classes(Supplier<?> attribute) {
        try {
            attribute.get();
            return List.of();
        } catch (MirroredTypesException e) {
            return new ArrayList<>(e.getTypeMirrors());
        }
    }

    static String name(Element element) {
        return element.getSimpleName().toString();
    }

    static String snakeCase(String camel) {
        return camel.replaceAll("(?<=.)([A-Z])", "_$1").toLowerCase(Locale.ROOT);
    }

    static String pascalCase(String snake) {
        StringBuilder name = new StringBuilder();
        for (String word : snake.split("_")) {
            name.append(Character.toUpperCase(word.charAt(0))).append(word.substring(1));
        }
        return name.toString();
    }
}
