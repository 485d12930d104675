/** What the commands for hosts, host groups and mappings do. */
@NullMarked
package io.ashlar.metadata.hosts.rules;

import org.jspecify.annotations.NullMarked;
