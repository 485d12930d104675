/** Health conditions: their codes, the checks that raise them, and their metrics. */
@NullMarked
package io.ashlar.node.health;

import org.jspecify.annotations.NullMarked;
