package io.pinfold.config;

/** What a {@link ConfigValue} knows of the last valid state of its key. */
sealed interface LastValid {
    /** The key had these valid data. */
    record Data(ConfigEntry entry) implements LastValid {}

    /** The key was missing, or was created with invalid data, so the fallback applies. */
    record Fallback() implements LastValid {}

    /** The value has seen neither valid data nor that the key was missing. */
    record Unknown() implements LastValid {}
}
