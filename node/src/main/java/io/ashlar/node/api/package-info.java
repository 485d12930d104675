/**
 * The admin API, JSON over HTTP under {@code /v1}: routing, authorization, idempotency and dry
 * runs. Its subpackages hold the handlers by feature, and its request and response types are the
 * records of {@code io.ashlar.api}. Start with {@link io.ashlar.node.api.AdminApi}.
 */
@NullMarked
package io.ashlar.node.api;

import org.jspecify.annotations.NullMarked;
