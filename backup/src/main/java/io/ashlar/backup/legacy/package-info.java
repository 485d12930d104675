/** Reads what older releases have left in a repository. It changes nothing. */
@NullMarked
package io.ashlar.backup.legacy;

import org.jspecify.annotations.NullMarked;
