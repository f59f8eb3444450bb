package io.pinfold.config;

/**
 * A value with its version. Immutable.
 *
 * @param value the value
 * @param version the number of changes of the znode's data since its creation
 * @param <T> the type of the value
 */
public record Versioned<T>(T value, int version) {
    /** {@return a description without the value, which may be a secret} */
    @Override
    public final String toString() {
        return "Versioned[version=" + version + ']';
    }
}
