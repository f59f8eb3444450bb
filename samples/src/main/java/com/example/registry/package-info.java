/** A registry with values, a cache and locks, written with Apache Curator and with Pinfold. */
@NullMarked
package com.example.registry;

import org.jspecify.annotations.NullMarked;
