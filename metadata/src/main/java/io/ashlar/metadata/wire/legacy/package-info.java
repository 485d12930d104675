/**
 * The hand-written encodings of the commands and the control state of format version 1. <b>They are
 * released and must not change</b>, and only the formats that enclose them may use them. New
 * commands and new parts of the state go into {@code control.proto}; CONTRIBUTING.md shows the
 * steps.
 */
@NullMarked
package io.ashlar.metadata.wire.legacy;

import org.jspecify.annotations.NullMarked;
