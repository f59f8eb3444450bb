/**
 * Sample applications, one for each recipe module. Each is a single file that needs only the artifact of its recipe, so
 * you can copy it into your own project. That is why they share no code. {@code samples/README.md} says how to run them.
 */
@NullMarked
package com.example.apps;

import org.jspecify.annotations.NullMarked;
