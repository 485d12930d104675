/** The HTTP server: TLS, body limits and timeouts, HTTP/1.0, and the files of the web console. */
@NullMarked
package io.ashlar.node.api.http;

import org.jspecify.annotations.NullMarked;
