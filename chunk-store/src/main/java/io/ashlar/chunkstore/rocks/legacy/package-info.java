/**
 * What only devices from before the payload file need: the check of their write-ahead log, and the
 * migration of their blocks. <b>Those formats are released and must not change</b>, and only {@code
 * DeviceFormat} may use this package.
 */
@NullMarked
package io.ashlar.chunkstore.rocks.legacy;

import org.jspecify.annotations.NullMarked;
