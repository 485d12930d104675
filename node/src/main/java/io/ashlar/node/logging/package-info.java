/** Log configuration, escaping and rotation, and the summary of placement changes. */
@NullMarked
package io.ashlar.node.logging;

import org.jspecify.annotations.NullMarked;
