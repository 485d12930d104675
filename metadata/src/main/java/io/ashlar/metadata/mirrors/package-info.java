/** The state and the commands of mirrors and their peers. */
@NullMarked
package io.ashlar.metadata.mirrors;

import org.jspecify.annotations.NullMarked;
