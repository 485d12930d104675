/** {@code ashlar bench}. Start at {@link io.ashlar.cli.bench.BenchCommand}. */
@NullMarked
package io.ashlar.cli.bench;

import org.jspecify.annotations.NullMarked;
