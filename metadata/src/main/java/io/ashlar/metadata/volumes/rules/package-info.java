/** What the commands for volumes, their owners, imports and the trash do. */
@NullMarked
package io.ashlar.metadata.volumes.rules;

import org.jspecify.annotations.NullMarked;
