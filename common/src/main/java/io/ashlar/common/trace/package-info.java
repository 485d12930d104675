/** The slowest recent steps of hosts' commands, which {@code ashlar top --slowest} joins. */
@NullMarked
package io.ashlar.common.trace;

import org.jspecify.annotations.NullMarked;
