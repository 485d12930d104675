/** The value types that the state and the commands of all features share. */
@NullMarked
package io.ashlar.metadata.model;

import org.jspecify.annotations.NullMarked;
