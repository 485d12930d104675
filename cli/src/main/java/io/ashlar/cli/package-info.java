/**
 * The {@code ashlar} command's entry point, help and manual pages. Its subpackages hold the
 * commands, which call the nodes' admin API.
 */
@NullMarked
package io.ashlar.cli;

import org.jspecify.annotations.NullMarked;
