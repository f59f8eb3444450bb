package io.pinfold.console;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.pinfold.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * What somebody wants to see. Immutable.
 *
 * @param view the name of the view
 * @param parameters by name
 * @param isWanted whether somebody still waits for it
 */
record Query(String view, Map<String, List<String>> parameters, BooleanSupplier isWanted) {
    private static final int MOST_PARAMETERS = 100;

    /** {@return the query of a text as {@code locks?filter=orders}} */
    static Query parse(String text, BooleanSupplier isWanted) {
        QueryStringDecoder decoder = decode(text, true);
        return new Query(decoder.path(), decoder.parameters(), isWanted);
    }

    /** {@return the change of a form: a semicolon is a part of a value} */
    static Query ofForm(String change, String body) {
        return new Query(change, decode(body, false).parameters(), () -> true);
    }

    private static QueryStringDecoder decode(String text, boolean hasPath) {
        QueryStringDecoder decoder =
                new QueryStringDecoder(text, StandardCharsets.UTF_8, hasPath, MOST_PARAMETERS, true);
        try {
            decoder.path(); // the decoder is lazy
            decoder.parameters();
            return decoder;
        } catch (IllegalArgumentException e) { // its message quotes the whole text, which may contain a password
            throw new IllegalArgumentException("the request is not correctly URL-encoded");
        }
    }

    String text(String name) {
        List<String> values = parameters.get(name);
        return values == null || values.isEmpty() ? "" : values.get(0);
    }

    /** {@return a text to search for, in lower case and without the spaces that come with a pasted name} */
    String searchText(String name) {
        return text(name).strip().toLowerCase(Locale.ROOT);
    }

    /** {@return a text that a change cannot do without} */
    String needed(String name) {
        if (!parameters.containsKey(name)) {
            throw new IllegalArgumentException("the request says no " + name + "; load the page again");
        }
        return text(name);
    }

    /** {@return a path; the root if none is given} */
    String path() {
        String path = text("path");
        return path.isEmpty() ? ZnodePath.ROOT : ZnodePath.check(path);
    }

    int number(String name, int otherwise, int most) {
        String text = text(name);
        return text.matches("[0-9]{1,9}") ? Math.min(most, Integer.parseInt(text)) : otherwise;
    }

    /** {@return a number in hexadecimal, with or without 0x; 0 if there is none} */
    long hex(String name) {
        String text = text(name).replaceFirst("^0x", "");
        return text.matches("[0-9a-f]{1,16}") ? Long.parseUnsignedLong(text, 16) : 0;
    }
}
