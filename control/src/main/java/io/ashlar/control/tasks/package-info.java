/** Runs and supervises background work. Start at {@code Task}. */
@NullMarked
package io.ashlar.control.tasks;

import org.jspecify.annotations.NullMarked;
