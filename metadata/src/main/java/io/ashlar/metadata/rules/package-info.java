/** What the rules of all features share. Start at {@code Step}. */
@NullMarked
package io.ashlar.metadata.rules;

import org.jspecify.annotations.NullMarked;
