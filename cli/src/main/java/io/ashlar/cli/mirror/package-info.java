/** {@code ashlar mirror}. */
@NullMarked
package io.ashlar.cli.mirror;

import org.jspecify.annotations.NullMarked;
