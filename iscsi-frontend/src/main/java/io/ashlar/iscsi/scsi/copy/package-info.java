/** Copy offload: EXTENDED COPY and token copies. */
@NullMarked
package io.ashlar.iscsi.scsi.copy;

import org.jspecify.annotations.NullMarked;
