/**
 * The volume owner: installs its access epoch, admits or rejects parts, and issues them to the
 * placement groups in order. Public types are internal to this module.
 */
@NullMarked
package io.ashlar.volume.owner;

import org.jspecify.annotations.NullMarked;
