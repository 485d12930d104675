/**
 * The rules for the views that hosts have of volumes. {@link
 * io.ashlar.metadata.hosts.views.ViewReports} records them, and {@link
 * io.ashlar.metadata.hosts.views.StaleViews} checks every command against them.
 */
@NullMarked
package io.ashlar.metadata.hosts.views;

import org.jspecify.annotations.NullMarked;
