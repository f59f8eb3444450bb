package io.pinfold.internal.core;

/**
 * The length of the longest request that a client sends, for recipes that refuse a transaction before they build it. They get it from
 * {@code runtime.shared}.
 *
 * @param bytes the length
 */
public record MaxRequestSize(int bytes) {}
