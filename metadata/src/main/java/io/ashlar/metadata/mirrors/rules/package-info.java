/** What the commands for mirrors and their peers do. */
@NullMarked
package io.ashlar.metadata.mirrors.rules;

import org.jspecify.annotations.NullMarked;
