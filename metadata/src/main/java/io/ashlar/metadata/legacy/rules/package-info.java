/**
 * Replays the commands that releases before format version 5 have logged, with the results that
 * they had then. Start at {@link io.ashlar.metadata.legacy.rules.FormerMachine}.
 */
@NullMarked
package io.ashlar.metadata.legacy.rules;

import org.jspecify.annotations.NullMarked;
