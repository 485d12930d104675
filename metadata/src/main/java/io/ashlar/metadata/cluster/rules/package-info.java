/** What the commands for nodes, pools, placement groups, upgrades and recoveries do. */
@NullMarked
package io.ashlar.metadata.cluster.rules;

import org.jspecify.annotations.NullMarked;
