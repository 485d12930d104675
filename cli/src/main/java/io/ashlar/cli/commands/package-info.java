/** The commands that call the admin API, one class per command group. */
@NullMarked
package io.ashlar.cli.commands;

import org.jspecify.annotations.NullMarked;
