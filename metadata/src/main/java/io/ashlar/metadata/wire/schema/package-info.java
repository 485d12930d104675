/** Converts commands and the control state to and from the messages of {@code control.proto}. */
@NullMarked
package io.ashlar.metadata.wire.schema;

import org.jspecify.annotations.NullMarked;
