/** A benchmark's working directory, and the programs that it runs. */
@NullMarked
package io.ashlar.benchmarks.tools;

import org.jspecify.annotations.NullMarked;
