/** The web console in headless Chromium. */
package io.ashlar.systemtests.console;
