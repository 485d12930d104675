/**
 * Annotation processors that derive codecs from records. They run in the compiler, and are not part
 * of the product. Start at {@link io.ashlar.codegen.ProtoMapping} for protobuf, and at {@link
 * io.ashlar.codegen.Encoded} for the messages between nodes.
 */
@NullMarked
package io.ashlar.codegen;

import org.jspecify.annotations.NullMarked;
