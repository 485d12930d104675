/** The state and the commands of tokens, node keys and the audit log. */
@NullMarked
package io.ashlar.metadata.access;

import org.jspecify.annotations.NullMarked;
