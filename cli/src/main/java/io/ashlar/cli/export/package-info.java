/** {@code ashlar volume export}. */
@NullMarked
package io.ashlar.cli.export;

import org.jspecify.annotations.NullMarked;
