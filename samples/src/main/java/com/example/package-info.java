/** The example programs of the manual. Each connects to a server on 127.0.0.1:2181. */
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
