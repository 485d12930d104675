package io.ashlar.codegen.recompile;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.InnerClassInfo;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.attribute.NestMembersAttribute;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What compiling other source files can depend on: the declarations that are not private, with
 * their annotations and constant values.
 *
 * @param classes a canonical form of each class, by its name
 */
record Abi(Map<String, String> classes) {
    private static final int HIDDEN = ClassFile.ACC_PRIVATE | ClassFile.ACC_SYNTHETIC;
    private static final ClassFile CLASS_FILES =
            ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL);
    private static final ClassTransform DECLARATIONS =
            ClassTransform.dropping(Abi::isHidden)
                    .andThen(
                            ClassTransform.transformingMethods(
                                    MethodTransform.dropping(CodeModel.class::isInstance)));

    static Abi of(Collection<Path> classFiles) throws IOException {
        Map<String, String> classes = new TreeMap<>();
        for (Path file : classFiles) {
            ClassModel model = CLASS_FILES.parse(file);
            int modifiers = modifiers(model);
            if ((modifiers & HIDDEN) == 0
                    && model.findAttribute(Attributes.enclosingMethod()).isEmpty()) {
                byte[] declarations = CLASS_FILES.transformClass(model, DECLARATIONS);
                classes.put(
                        model.thisClass().asInternalName(),
                        modifiers + " " + HexFormat.of().formatHex(declarations));
            }
        }
        return new Abi(classes);
    }

    /** Those of a nested class are in its own entry of the attribute InnerClasses. */
    private static int modifiers(ClassModel model) {
        Optional<InnerClassInfo> entry =
                model.findAttribute(Attributes.innerClasses()).stream()
                        .flatMap(attribute -> attribute.classes().stream())
                        .filter(inner -> inner.innerClass().equals(model.thisClass()))
                        .findFirst();
        return entry.map(InnerClassInfo::flagsMask).orElse(model.flags().flagsMask());
    }

    private static boolean isHidden(ClassElement element) {
        return switch (element) {
            case FieldModel field -> (field.flags().flagsMask() & HIDDEN) != 0;
            case MethodModel method ->
                    (method.flags().flagsMask() & HIDDEN) != 0
                            || method.methodName().equalsString("<clinit>");
            case InnerClassesAttribute _, NestMembersAttribute _ -> true;
            default -> false;
        };
    }
}
