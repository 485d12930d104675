/**
 * Fair queueing by volume, which devices and peer links share. Start at {@link WaitingRequests}.
 */
@NullMarked
package io.ashlar.common.queue;

import org.jspecify.annotations.NullMarked;
