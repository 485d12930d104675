/** The commands about locks, and what locks forbid other commands. */
@NullMarked
package io.ashlar.metadata.locks.rules;

import org.jspecify.annotations.NullMarked;
