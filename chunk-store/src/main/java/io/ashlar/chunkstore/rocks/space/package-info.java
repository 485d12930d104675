/**
 * Space accounting, the reserve, and the reclaiming of garbage. Start at {@link
 * io.ashlar.chunkstore.rocks.space.SpaceGauge}.
 */
@NullMarked
package io.ashlar.chunkstore.rocks.space;

import org.jspecify.annotations.NullMarked;
