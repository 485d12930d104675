/**
 * The read-only NBD export of snapshots (docs/nbd.md). {@link io.ashlar.http.nbd.NbdServer} accepts
 * connections; each runs a negotiation and then a transmission phase. All access goes through the
 * API's routes, and so has their rights and audit entries.
 */
@NullMarked
package io.ashlar.http.nbd;

import org.jspecify.annotations.NullMarked;
