/** Options, argument types, files and errors that the commands share. */
@NullMarked
package io.ashlar.cli.common;

import org.jspecify.annotations.NullMarked;
