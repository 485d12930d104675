/**
 * {@code ashlar check}. For disks, the server and links, a probe measures and separate rules judge.
 * Start at {@link io.ashlar.cli.check.CheckCommand}.
 */
@NullMarked
package io.ashlar.cli.check;

import org.jspecify.annotations.NullMarked;
