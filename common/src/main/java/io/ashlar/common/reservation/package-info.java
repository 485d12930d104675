/**
 * Reservations of a volume in protocol-neutral terms, exposed by SCSI as persistent reservations
 * (SPC-4 section 5.13) and by NVMe as reservations (NVMe base specification section 8.19):
 * registrations, the holder, and the effect of each change. Plain immutable values, no clock, no
 * I/O.
 */
@NullMarked
package io.ashlar.common.reservation;

import org.jspecify.annotations.NullMarked;
