/** The health checks. Start at {@code HealthChecks}. */
@NullMarked
package io.ashlar.control.checks;

import org.jspecify.annotations.NullMarked;
