/** Health reports and their history, metrics and I/O statistics. */
@NullMarked
package io.ashlar.control.health;

import org.jspecify.annotations.NullMarked;
