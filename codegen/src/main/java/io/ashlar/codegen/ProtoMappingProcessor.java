package io.ashlar.codegen;

import java.io.IOException;
import java.io.Writer;
import java.util.Set;
import javax.annotation.processing.AbstractProcessor;
import javax.annotation.processing.RoundEnvironment;
import javax.annotation.processing.SupportedAnnotationTypes;
import javax.lang.model.SourceVersion;
import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;

/** Writes the class that a {@link ProtoMapping} asks for, or reports why it cannot. */
@SupportedAnnotationTypes("io.ashlar.codegen.ProtoMapping")
public final class ProtoMappingProcessor extends AbstractProcessor {
    public ProtoMappingProcessor() {}

    @Override
    public SourceVersion getSupportedSourceVersion() {
        return SourceVersion.latestSupported();
    }

    @Override
    public boolean process(Set<? extends TypeElement> annotations, RoundEnvironment round) {
        for (Element schema : round.getElementsAnnotatedWith(ProtoMapping.class)) {
            try {
                String source = new ProtoMapperSource(processingEnv.getTypeUtils(), schema).text();
                String name = schema.getEnclosingElement() + ".ProtoMapper";
                try (Writer out =
                        processingEnv.getFiler().createSourceFile(name, schema).openWriter()) {
                    out.write(source);
                }
            } catch (Mismatch | IOException e) {
                processingEnv.getMessager().printError(e.getMessage(), schema);
            }
        }
        return true;
    }
}
