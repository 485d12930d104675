/**
 * The hand-written encodings of the commands and the control state of format version 1. <b>They are
 * released and must not change.</b> New commands and new parts of the state go into {@code
 * control.proto}, which {@code CommandCodec} and {@code ControlStateCodec} each call at one point;
 * their own encodings are frozen too. CONTRIBUTING.md shows the steps.
 */
@NullMarked
package io.ashlar.metadata.wire.frozen;

import org.jspecify.annotations.NullMarked;
