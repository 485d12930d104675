/**
 * The ingress: stamps and splits host commands, forwards them to the volumes' owners, and returns
 * the results. Public types are internal to this module.
 */
@NullMarked
package io.ashlar.volume.ingress;

import org.jspecify.annotations.NullMarked;
