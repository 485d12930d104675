/** Formats API responses for a terminal. */
@NullMarked
package io.ashlar.cli.text;

import org.jspecify.annotations.NullMarked;
