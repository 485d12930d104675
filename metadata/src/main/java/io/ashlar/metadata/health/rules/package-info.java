/** What the commands for health events and mutes do. */
@NullMarked
package io.ashlar.metadata.health.rules;

import org.jspecify.annotations.NullMarked;
