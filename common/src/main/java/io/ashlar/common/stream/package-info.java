/**
 * The export stream: the contents of one snapshot, or its differences from another. {@code
 * docs/dev/stream-format.md} describes the format.
 */
@NullMarked
package io.ashlar.common.stream;

import org.jspecify.annotations.NullMarked;
