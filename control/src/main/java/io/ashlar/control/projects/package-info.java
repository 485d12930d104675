/** Projects and their quotas. */
@NullMarked
package io.ashlar.control.projects;

import org.jspecify.annotations.NullMarked;
