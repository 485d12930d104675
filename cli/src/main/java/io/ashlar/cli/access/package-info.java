/** The commands for locks and single sign-on. */
@NullMarked
package io.ashlar.cli.access;

import org.jspecify.annotations.NullMarked;
