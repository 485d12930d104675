/** Hosts, host groups, their secrets, mappings and paths. */
@NullMarked
package io.ashlar.control.hosts;

import org.jspecify.annotations.NullMarked;
