/** Times every way to move data, beside a reference. Start at {@code FeaturesBenchmark}. */
@NullMarked
package io.ashlar.benchmarks.features;

import org.jspecify.annotations.NullMarked;
