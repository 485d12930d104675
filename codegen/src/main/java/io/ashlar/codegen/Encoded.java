package io.ashlar.codegen;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Generates the codec of a message between nodes. For a record {@code Foo}, it is the interface
 * {@code FooCodec}, which the record implements. It has the constant {@code TYPE}, and {@code
 * type}, {@code encode} and a static {@code decode}, as straight-line code.
 *
 * <p>The components are encoded in their order, big-endian and without padding:
 *
 * <ul>
 *   <li>{@code long}, {@code int} and {@code boolean} take 8, 4 and 1 bytes.
 *   <li>A type {@code T} for which {@link #values} has the static methods {@code T
 *       readName(ByteBuf)} and {@code writeName(ByteBuf, T)} uses the first such pair.
 *   <li>A {@code String} is a length of 2 bytes and UTF-8; a {@code List} is a count of 4 bytes and
 *       its elements. Both need a {@link Max}.
 *   <li>An {@code Optional} or nullable value is a boolean, and the value if that is true.
 *   <li>Any other record is its components.
 * </ul>
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.SOURCE)
public @interface Encoded {
    /** The message's type on the wire. */
    int type();

    /** The class with the codecs of values. If it has a {@code writeHead}, that is called first. */
    Class<?> values();

    /** The format version that introduced the message; 0 to leave {@code wireVersion} alone. */
    int since() default 0;

    /** The most bytes of a string, or elements of a list, that are decoded. */
    @Target(ElementType.RECORD_COMPONENT)
    @Retention(RetentionPolicy.SOURCE)
    @interface Max {
        int value();
    }

    /** Selects the pair {@code readName} and {@code writeName} by its name. */
    @Target(ElementType.RECORD_COMPONENT)
    @Retention(RetentionPolicy.SOURCE)
    @interface As {
        String value();
    }
}
