/** A read-only NBD client, for live imports. */
@NullMarked
package io.ashlar.backup.nbd;

import org.jspecify.annotations.NullMarked;
