/** Hours of all features at once, with faults. Start at {@code SoakIT}. */
package io.ashlar.systemtests.soak;
