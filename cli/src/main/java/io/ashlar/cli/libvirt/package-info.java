/**
 * The libvirt part of {@code ashlar volume show}. {@link io.ashlar.cli.libvirt.LibvirtOptions}
 * resolves the options to an attachment, and {@link io.ashlar.cli.libvirt.Recipe} formats it.
 */
@NullMarked
package io.ashlar.cli.libvirt;

import org.jspecify.annotations.NullMarked;
