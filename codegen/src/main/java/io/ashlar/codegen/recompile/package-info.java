/**
 * Compiles single source files for {@code bin/build}, where Maven would compile their module and
 * all that depend on it. Start at {@link io.ashlar.codegen.recompile.Recompile}.
 */
@NullMarked
package io.ashlar.codegen.recompile;

import org.jspecify.annotations.NullMarked;
