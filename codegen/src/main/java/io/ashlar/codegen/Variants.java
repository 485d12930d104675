package io.ashlar.codegen;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Generates the codec of a type whose records are each a tag of one byte and their components, by
 * the rules of {@link Encoded}. For a type {@code Foo}, it is the class {@code FooVariants} in the
 * package of the annotated element, with {@code write(out, value)} and {@code read(tag, in)}.
 */
@Retention(RetentionPolicy.SOURCE)
public @interface Variants {
    Class<?> of();

    /** What the error about an unknown tag calls it. */
    String name();

    /** The classes with the codecs of values, in the order in which they are searched. */
    Class<?>[] values();

    /** Unless this is set, a record that the table lacks does not compile. */
    boolean isPartial() default false;

    Tag[] table();

    /** A record and its tag. */
    @interface Tag {
        int code();

        Class<?> type();
    }
}
