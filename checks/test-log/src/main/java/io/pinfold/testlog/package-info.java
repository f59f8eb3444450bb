/** Keeps the build quiet without hiding why a test failed. Every module with tests has this package on its test class path. */
@NullMarked
package io.pinfold.testlog;

import org.jspecify.annotations.NullMarked;
