/** The state and the commands of nodes, pools, placement groups, upgrades and recoveries. */
@NullMarked
package io.ashlar.metadata.cluster;

import org.jspecify.annotations.NullMarked;
