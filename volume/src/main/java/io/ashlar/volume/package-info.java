/**
 * The front ends' interface to volumes: block devices with path state, whose commands are fenced
 * and forwarded to their owners. Front ends use only this package and {@code transport}.
 */
@NullMarked
package io.ashlar.volume;

import org.jspecify.annotations.NullMarked;
