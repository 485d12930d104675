/** The least Java program that meets Ashlar's obligations for a 4 KiB write (ADR 50). */
@NullMarked
package io.ashlar.benchmarks.ladder;

import org.jspecify.annotations.NullMarked;
