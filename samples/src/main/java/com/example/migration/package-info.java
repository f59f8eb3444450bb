/** A scheduler and a service, each written with Apache Curator and with Pinfold. */
@NullMarked
package com.example.migration;

import org.jspecify.annotations.NullMarked;
