/** The benchmarks behind design decisions; each prints a table. */
@NullMarked
package io.ashlar.benchmarks;

import org.jspecify.annotations.NullMarked;
