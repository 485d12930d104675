/**
 * The Cinder driver of {@code integrations/cinder}, under Debian's Cinder and os-brick. Start at
 * {@code CinderIT}.
 */
package io.ashlar.systemtests.openstack;
