/**
 * The control plane's interface to a consensus engine. No engine's types cross this boundary, and
 * one suite of contract tests applies to every engine.
 */
@NullMarked
package io.ashlar.metadata.engine;

import org.jspecify.annotations.NullMarked;
