/** {@code ashlar api}: requests to the HTTP API as the user gives them. */
@NullMarked
package io.ashlar.cli.request;

import org.jspecify.annotations.NullMarked;
