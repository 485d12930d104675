/**
 * Queues and controllers as state machines without I/O, for every {@code Transport}. Start at
 * {@code QueueConnection}.
 */
@NullMarked
package io.ashlar.nvme.controller;

import org.jspecify.annotations.NullMarked;
