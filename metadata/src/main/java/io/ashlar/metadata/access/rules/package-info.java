/** What the commands for tokens, node keys and the audit log do. */
@NullMarked
package io.ashlar.metadata.access.rules;

import org.jspecify.annotations.NullMarked;
