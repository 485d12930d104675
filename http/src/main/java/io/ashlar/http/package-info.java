/** The HTTP server for the API and the console. Start at {@code ApiServer}. */
@NullMarked
package io.ashlar.http;

import org.jspecify.annotations.NullMarked;
