/** What an ingress remembers of the order of commands. */
@NullMarked
package io.ashlar.volume.ingress.order;

import org.jspecify.annotations.NullMarked;
