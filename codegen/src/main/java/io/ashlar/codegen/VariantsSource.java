package io.ashlar.codegen;

import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.Types;

/** The source of the codec that {@link Variants} asks for. */
final class VariantsSource {
    private static final String CLASS =
            """
            import io.ashlar.common.data.Wire;
            import io.ashlar.common.data.WireFormatException;
            import io.netty.buffer.ByteBuf;
            import java.util.Optional;

            final class %1$sVariants {
            static void write(ByteBuf out, %2$s value) {
            switch (value) {
            %3$s}
            }

            static %2$s read(int tag, ByteBuf in) {
            return switch (tag) {
            %4$sdefault -> throw new WireFormatException(
            "%5$s " + tag + " was written by a newer Ashlar: upgrade this node");
            };
            }
            }
            """;

    private static final String NO_ENCODING =
            "default -> throw new IllegalArgumentException(\"no encoding for \" + value.getClass());\n";

    private VariantsSource() {}

    static String of(Types types, Variants variants, TypeElement union) {
        StringBuilder writes = new StringBuilder();
        StringBuilder reads = new StringBuilder();
        for (Variants.Tag tag : variants.table()) {
            TypeMirror record = Model.classes(tag::type).getFirst();
            RecordCoder coder = new RecordCoder(types, Model.classes(variants::values));
            reads.append(
                    "case %s -> %s;\n".formatted(tag.code(), coder.codeComponents(record, "it")));
            writes.append(
                    "case %s it -> {\nout.writeByte(%s);\n%s}\n"
                            .formatted(record, tag.code(), coder.statements));
        }
        writes.append(variants.isPartial() ? NO_ENCODING : "");
        return CLASS.formatted(Model.name(union), union, writes, reads, variants.name());
    }
}
