/** The export of slow commands to OpenTelemetry. */
@NullMarked
package io.ashlar.cli.trace;

import org.jspecify.annotations.NullMarked;
