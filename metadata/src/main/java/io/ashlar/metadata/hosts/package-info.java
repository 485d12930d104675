/** The state and the commands of hosts, host groups and mappings. */
@NullMarked
package io.ashlar.metadata.hosts;

import org.jspecify.annotations.NullMarked;
