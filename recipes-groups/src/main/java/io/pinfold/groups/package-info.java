/** Groups of processes, services with their instances, barriers and latches. */
@NullMarked
package io.pinfold.groups;

import org.jspecify.annotations.NullMarked;
