/**
 * Requests and responses of the administration API: records that map to JSON one to one. Nodes and
 * the {@code ashlar} command share them. Within one API version, fields are added but never renamed
 * or redefined.
 */
@NullMarked
package io.ashlar.api;

import org.jspecify.annotations.NullMarked;
