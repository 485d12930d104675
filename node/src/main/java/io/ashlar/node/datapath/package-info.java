/**
 * Builds the data path: transport, groups, volumes and targets. A node and its scratch cluster both
 * use {@link io.ashlar.node.datapath.DataPath}.
 */
@NullMarked
package io.ashlar.node.datapath;

import org.jspecify.annotations.NullMarked;
