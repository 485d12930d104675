/** The state and the commands of volumes, their owners, imports and the trash. */
@NullMarked
package io.ashlar.metadata.volumes;

import org.jspecify.annotations.NullMarked;
