/** What the state and the commands of all features are made of. */
@NullMarked
package io.ashlar.metadata.model;

import org.jspecify.annotations.NullMarked;
