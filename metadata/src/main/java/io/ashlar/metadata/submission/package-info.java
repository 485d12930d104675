/** Submits a node's commands and read barriers, and notifies its watchers. */
@NullMarked
package io.ashlar.metadata.submission;

import org.jspecify.annotations.NullMarked;
