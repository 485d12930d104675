package io.ashlar.codegen;

import java.io.IOException;
import java.io.Writer;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import javax.annotation.processing.AbstractProcessor;
import javax.annotation.processing.RoundEnvironment;
import javax.annotation.processing.SupportedAnnotationTypes;
import javax.lang.model.SourceVersion;
import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.Types;

/**
 * Writes the sources that {@link ProtoMapping}, {@link Encoded} and {@link Variants} ask for, or
 * reports why it cannot.
 */
@SupportedAnnotationTypes("io.ashlar.codegen.*")
public final class CodecProcessor extends AbstractProcessor {
    public CodecProcessor() {}

    @Override
    public SourceVersion getSupportedSourceVersion() {
        return SourceVersion.latestSupported();
    }

    @Override
    public boolean process(Set<? extends TypeElement> annotations, RoundEnvironment round) {
        Types types = processingEnv.getTypeUtils();
        for (Element schema : round.getElementsAnnotatedWith(ProtoMapping.class)) {
            write(schema, "ProtoMapper", new ProtoMapperSource(types, schema)::text);
        }
        for (Element message : round.getElementsAnnotatedWith(Encoded.class)) {
            write(
                    message,
                    Model.name(message) + "Codec",
                    () -> MessageCodecSource.of(types, message));
        }
        for (Element origin : round.getElementsAnnotatedWith(Variants.class)) {
            Variants variants = Objects.requireNonNull(origin.getAnnotation(Variants.class));
            TypeElement union = Model.element(Model.classes(variants::of).getFirst());
            write(
                    origin,
                    Model.name(union) + "Variants",
                    () -> VariantsSource.of(types, variants, union));
        }
        return true;
    }

    private void write(Element origin, String name, Supplier<String> body) {
        Element packageName = processingEnv.getElementUtils().getPackageOf(origin);
        try {
            String text =
                    "// Generated from %s. Do not edit.\npackage %s;\n\n%s"
                            .formatted(origin, packageName, body.get());
            try (Writer out =
                    processingEnv
                            .getFiler()
                            .createSourceFile(packageName + "." + name, origin)
                            .openWriter()) {
                out.write(text);
            }
        } catch (Mismatch | IOException e) {
            processingEnv.getMessager().printError(e.getMessage(), origin);
        }
    }
}
