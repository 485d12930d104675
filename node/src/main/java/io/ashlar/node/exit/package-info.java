/** The errors that end the process, with their exit codes. */
@NullMarked
package io.ashlar.node.exit;

import org.jspecify.annotations.NullMarked;
