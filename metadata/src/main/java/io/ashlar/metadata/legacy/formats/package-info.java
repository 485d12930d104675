/**
 * The encodings of the commands and the control state up to format version 5. <b>They are released
 * and must not change.</b> All are read; only version 5 is written, until the cluster is finalized.
 * Other packages use {@link io.ashlar.metadata.legacy.formats.Format5} alone.
 */
@NullMarked
package io.ashlar.metadata.legacy.formats;

import org.jspecify.annotations.NullMarked;
