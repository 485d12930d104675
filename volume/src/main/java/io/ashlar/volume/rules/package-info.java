/** Decisions that both the ingress and the owner make. */
@NullMarked
package io.ashlar.volume.rules;

import org.jspecify.annotations.NullMarked;
