/**
 * What only the data of earlier releases needs: their encodings in {@code formats}, and the rules
 * that replay their logs in {@code rules}. Nothing here may change its results.
 */
@NullMarked
package io.ashlar.metadata.legacy;

import org.jspecify.annotations.NullMarked;
