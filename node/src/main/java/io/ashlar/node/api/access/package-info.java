/** Authentication, API tokens, join tokens, cluster keys and the audit log. */
@NullMarked
package io.ashlar.node.api.access;

import org.jspecify.annotations.NullMarked;
