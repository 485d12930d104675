/** Requests to the other nodes and to mirror peers. */
@NullMarked
package io.ashlar.http.client;

import org.jspecify.annotations.NullMarked;
