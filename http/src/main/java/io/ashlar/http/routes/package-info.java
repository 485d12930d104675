/** Maps requests to operations. Start at {@code AdminApi}. */
@NullMarked
package io.ashlar.http.routes;

import org.jspecify.annotations.NullMarked;
