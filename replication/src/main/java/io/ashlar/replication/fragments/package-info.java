/** The fragments of erasure-coded stripes: how a node stores them, and finds unused ones. */
@NullMarked
package io.ashlar.replication.fragments;

import org.jspecify.annotations.NullMarked;
