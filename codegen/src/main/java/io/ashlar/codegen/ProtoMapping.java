package io.ashlar.codegen;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Generates the class {@code ProtoMapper}, which converts between records and protobuf messages. A
 * component without a field, a field without a component, or a mismatch of their types fails the
 * build.
 *
 * <ul>
 *   <li>A component is stored in the field of its name.
 *   <li>A record without such a field is flattened: {@code owner.node} is stored in {@code
 *       owner_node}, or else in {@code node}. A record with one component can stand for it.
 *   <li>An empty {@code Optional}, or null in a {@code Nullable} component, leaves its fields
 *       unset.
 *   <li>A {@code List} or {@code SortedSet} is a repeated field. A {@code SortedMap} is a repeated
 *       message that begins with the key; a map of maps has a message for each inner entry.
 *   <li>A sealed interface is a {@code oneof}, with a field named like each record.
 *   <li>An enum is a protobuf enum with the same names, or its ordinal.
 *   <li>The annotated class can add adapters, each a pair of static methods {@code W write(T)} and
 *       {@code T readAnything(W)}. {@code W} is a field's type, or a record that is stored instead.
 * </ul>
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.SOURCE)
public @interface ProtoMapping {
    /** The types that {@code ProtoMapper} converts. */
    Root[] roots();

    /** Another annotated class, whose exceptions and adapters apply after those of this one. */
    Class<?>[] base() default {};

    /** The exceptions to the rules above. */
    Fields[] exceptions() default {};

    /** A type and its message. */
    @interface Root {
        Class<?> type();

        Class<?> message();

        /** If the type is an open interface: the sealed ones whose records make up the oneof. */
        Class<?>[] cases() default {};
    }

    /** Exceptions for some messages. */
    @interface Fields {
        Class<?>[] of();

        /**
         * Each is {@code COMPONENT=FIELD}, and either side may be a path. A map's entry has the
         * components {@code key} and {@code value}.
         */
        String[] renamed() default {};

        /** Each is {@code FIELD=CONSTANT}: the field is unset if the value equals the constant. */
        String[] unsetIf() default {};

        /** Fields that may have no component. */
        String[] unused() default {};
    }
}
