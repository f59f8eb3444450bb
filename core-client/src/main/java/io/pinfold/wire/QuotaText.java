package io.pinfold.wire;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Parses the data of a quota's znodes, such as {@code count=5,bytes=-1=;byteHardLimit=7}. Stateless. */
public final class QuotaText {
    private QuotaText() {}

    /**
     * {@return the number with a name; -1 if it is missing or malformed, because any client can write this text}
     *
     * @param text the data of the znode
     * @param name the name of the number
     */
    public static long amount(byte @Nullable [] text, String name) {
        for (String pair : (text == null ? "" : new String(text, StandardCharsets.UTF_8)).split("[,;]", -1)) {
            String[] parts = pair.split("=", 3);
            if (parts.length > 1 && parts[0].equals(name)) {
                try {
                    return Long.parseLong(parts[1]);
                } catch (NumberFormatException e) {
                    return -1; // an unreadable limit has no effect
                }
            }
        }
        return -1;
    }
}
