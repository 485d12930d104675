/** Measures and reads the history of I/O and capacity (ADR 49). Start at {@code Sampler}. */
@NullMarked
package io.ashlar.control.history;

import org.jspecify.annotations.NullMarked;
