/** Mirrors to other clusters (ADR 41). Start at {@code MirrorWorker}. */
@NullMarked
package io.ashlar.control.mirrors;

import org.jspecify.annotations.NullMarked;
