/**
 * The CSI controller service. All of its state is in the cluster. Start at {@code
 * ControllerService}.
 */
@NullMarked
package io.ashlar.csi.controller;

import org.jspecify.annotations.NullMarked;
