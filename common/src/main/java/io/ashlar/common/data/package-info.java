/** Payloads, their checksums and their encoding. */
@NullMarked
package io.ashlar.common.data;

import org.jspecify.annotations.NullMarked;
