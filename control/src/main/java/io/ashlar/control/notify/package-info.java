/** Messages about health, by e-mail and webhook (docs/monitoring.md, "Notifications"). */
@NullMarked
package io.ashlar.control.notify;

import org.jspecify.annotations.NullMarked;
