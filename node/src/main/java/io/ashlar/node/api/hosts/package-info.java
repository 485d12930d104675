/** Handlers for hosts, host groups, their secrets, mappings and paths. */
@NullMarked
package io.ashlar.node.api.hosts;

import org.jspecify.annotations.NullMarked;
