/** The OpenAPI document, and requests and responses independent of the server. */
@NullMarked
package io.ashlar.http.contract;

import org.jspecify.annotations.NullMarked;
