package io.pinfold.server;

import org.jspecify.annotations.Nullable;

/**
 * A configuration that cannot work. The message is one sentence for an operator that names the key, the value and what
 * is allowed.
 */
public final class ConfigException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final @Nullable String key;

    /**
     * Says what is wrong.
     *
     * @param message one sentence for an operator
     */
    public ConfigException(String message) {
        super(message);
        this.key = null;
    }

    /**
     * Says what is wrong, and why it was found out.
     *
     * @param message one sentence for an operator
     * @param cause what revealed it
     */
    public ConfigException(String message, Throwable cause) {
        this(null, message, cause);
    }

    /** @param key the setting to correct, by which the line of a file is found */
    ConfigException(@Nullable String key, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.key = key;
    }

    /** {@return an error in one setting, whose message is the key followed by the rest} */
    static ConfigException of(String key, String rest) {
        return of(key, rest, null);
    }

    static ConfigException of(String key, String rest, @Nullable Throwable cause) {
        return new ConfigException(key, key + rest, cause);
    }

    /** {@return the setting to correct; null if the error is not about a single one} */
    @Nullable
    String key() {
        return key;
    }
}
