/** The state and the commands of health events and mutes. */
@NullMarked
package io.ashlar.metadata.health;

import org.jspecify.annotations.NullMarked;
