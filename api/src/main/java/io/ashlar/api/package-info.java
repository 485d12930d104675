/**
 * The administration API as its clients and the nodes share it: {@code openapi.yaml}, the records
 * and calls that are generated from it, and {@link io.ashlar.api.ApiClient}.
 */
@NullMarked
package io.ashlar.api;

import org.jspecify.annotations.NullMarked;
